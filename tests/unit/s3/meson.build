test(
  's3',
  executable(
    's3_test',
    'client_test.cc',
    'proxy_test.cc',
    'responses_test.cc',
    'settings_test.cc',
    'temporary_credentials_test.cc',
    dependencies : [test_dep, s3_dep],
  ),
  suite : 'quick',
  timeout : 120,
)
