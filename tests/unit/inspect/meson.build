test(
  'inspect',
  executable(
    'inspect_test',
    'busiest_test.cc',
    'walks_test.cc',
    dependencies : [test_dep, inspect_dep],
  ),
  suite : 'quick',
)
