# Runs the commands of README.md, and those of the pages under docs/.
page_args = [
  '-B', files('readme_test.py'),
  '--source', meson.project_source_root(),
  '--build', meson.project_build_root(),
  '--program', quorate,
  '--program', quoratectl,
  '--program', wal_dump,
]
test('readme', python, args : [page_args, 'README.md'], timeout : 120, suite : ['quick', 'release'])
test(
  'manual',
  python,
  args : page_args,
  depends : [  # named on these pages
    founding_sim_test, kill_test, mistakes_sim_test, sim_test, uploads_sim_test, watch_test,
  ],
  timeout : 300,
  suite : ['slow', 'release'],
  kwargs : schedule.get('manual', {}),
)

test(
  'backup_script',
  python,
  args : ['-B', files('backup_script_test.py'), '--server', quorate, '--ctl', quoratectl],
  suite : ['slow', 'release'],
  timeout : 300,
)

test(
  'services_guide',
  python,
  args : ['-B', files('services_guide_test.py'), '--server', quorate, '--ctl', quoratectl],
  suite : 'slow',
  timeout : 300,
)

test(
  'secure_member',
  python,
  args : ['-B', files('secure_member_test.py'), '--server', quorate, '--ctl', quoratectl],
  suite : ['slow', 'release'],
  timeout : 300,
)

# CI follows each procedure with TLS and a password. The other clusters and cases run on demand.
recovery_args = ['-B', files('recovery_test.py'), '--server', quorate, '--ctl', quoratectl]
test(
  'recovery_steps',
  python,
  args : [recovery_args, '-k', '*.Secure*.test_procedure_*'],
  suite : ['slow', 'release'],
  timeout : 600,
)
test('recovery_matrix', python, args : recovery_args, suite : 'on-demand', timeout : 1800)

# The programs of docs/clients.md. Skipped when the client is not installed.
foreach name, language : {'python_etcd3_page': 'python', 'npm_etcd3_page': 'js'}
  test(
    name,
    python,
    args : ['-B', files('programs_test.py'), '--server', quorate, '--language', language],
    suite : ['slow', 'clients'],
    timeout : 180,
  )
endforeach
