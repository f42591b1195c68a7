test(
  'v2',
  executable(
    'v2_test',
    'form_test.cc',
    'key_request_test.cc',
    dependencies : [test_dep, v2_dep],
  ),
  suite : 'quick',
)
