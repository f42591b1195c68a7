test(
  'config',
  executable(
    'config_test',
    '../common/child_process.cc',
    'budgets_test.cc',
    'value_warnings_test.cc',
    'effects_test.cc',
    'environment_test.cc',
    'etcd_test.cc',
    'feature_gates_test.cc',
    'file_test.cc',
    'help_test.cc',
    'ignored_protection_test.cc',
    'initial_cluster_test.cc',
    'load_test.cc',
    'machine_test.cc',
    'refusals.cc',
    'refusals_test.cc',
    'srv_records_test.cc',
    'try_load.cc',
    cpp_args : '-DPROJECT_ROOT="@0@"'.format(meson.project_source_root()),
    dependencies : [test_dep, config_dep, peers_dep],
  ),
  timeout : 120,
  kwargs : schedule.get('config', {}),
)
test(
  'named_flags',
  python,
  args : ['-B', files('named_flags_test.py'), quorate, quoratectl],
  timeout : 120,
)
test(
  'typed_input',
  python,
  args : ['-B', files('typed_input_test.py'), '--server', quorate, '--ctl', quoratectl],
  timeout : 180,
)
