print_object = executable(
  'print_object', 'print_object.cc',
  dependencies : [kube_dep, precompiled_test_dep],
)

test(
  'kube', executable('kube_test', 'decode_test.cc', dependencies : [test_dep, kube_dep]),
  suite : 'quick',
)
test(
  'kube_samples',
  python,
  args : ['-B', files('samples_test.py'), '--decoder', print_object, '--schema', kube_schema],
  suite : 'quick',
  timeout : 300,
)
