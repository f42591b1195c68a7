test(
  'bootstrap_wire',
  executable('bootstrap_wire_test', 'wire_test.cc', dependencies : [test_dep, bootstrap_dep]),
  suite : 'quick',
)

test(
  'bootstrap_decision',
  executable(
    'bootstrap_decision_test', 'decision_test.cc', 'invariants_test.cc', 'scenes.cc',
    cpp_args : '-DPROJECT_ROOT="@0@"'.format(meson.project_source_root()),
    dependencies : [test_dep, bootstrap_rules_dep],
  ),
  suite : 'quick',
  timeout : 120,
)

subdir('repair')
