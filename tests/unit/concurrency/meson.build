test(
  'concurrency',
  executable(
    'concurrency_test',
    'contender_test.cc',
    'observer_test.cc',
    'queue_scan_test.cc',
    'queue_test.cc',
    dependencies : [test_dep, concurrency_dep],
  ),
  suite : 'quick',
)
