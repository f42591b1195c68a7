# The console: its files over HTTP, and the page in Chromium.
foreach name : [
  'serving', 'cluster', 'findings', 'keys', 'changes', 'activity', 'access', 'login', 'many_keys',
]
  test(
    'ui_' + name,
    process_python,
    args : [
      '-B', files(name + '_test.py'), '--server', quorate, name == 'findings' ? with_ctl : [],
    ],
    env : process_env,
    suite : name == 'many_keys' ? ['ui', 'release'] : 'ui',
    timeout : 300,
    kwargs : schedule.get('ui_' + name, {}),
  )
endforeach
benchmark(
  'ui_screenshots',
  process_python,
  args : ['-B', files('screenshots.py'), '--server', quorate],
  env : process_env,
  timeout : 600,
)
