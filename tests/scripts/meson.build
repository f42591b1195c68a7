test(
  'cluster_script',
  find_program('/usr/bin/python3'),
  args : ['-B', files('cluster_test.py'), meson.project_source_root() / 'scripts/cluster', quorate],
  timeout : 120,
)
test(
  'test_plan',
  find_program('/usr/bin/python3'),
  args : ['-B', files('plan_test.py'), meson.project_source_root(), meson.project_build_root()],
)
foreach name : ['lint', 'release_check', 'setup', 'summary', 'tidy_units']
  test(
    name,
    find_program('/usr/bin/python3'),
    args : ['-B', files(name + '_test.py'), meson.project_source_root()],
  )
endforeach
