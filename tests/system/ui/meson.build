# The console: its files over HTTP, and the page in Chromium.
foreach name : [
  'serving', 'cluster', 'findings', 'keys', 'changes', 'activity', 'access', 'login', 'many_keys',
  'other_sites', 'current', 'retries', 'own_work', 'truth', 'partial',
]
  test(
    'ui_' + name,
    python,
    args : [
      '-B', files(name + '_test.py'), '--server', quorate,
      name in ['findings', 'truth'] ? with_ctl : [],
    ],
    suite : name == 'many_keys' ? ['slow', 'ui', 'release'] : ['slow', 'ui'],
    timeout : name in ['current', 'truth'] ? 600 : 300,
    kwargs : schedule.get('ui_' + name, {}),
  )
endforeach
benchmark(
  'ui_screenshots',
  python,
  args : ['-B', files('screenshots.py'), '--server', quorate],
  timeout : 600,
)
