test(
  'dial',
  executable(
    'dial_test', 'dialer_test.cc', 'stream_test.cc', 'tls_test.cc',
    dependencies : [test_dep, dial_dep, peers_dep],
  ),
  suite : 'quick',
)
