test(
  'watch',
  executable(
    'watch_test',
    'fake_history.cc',
    'recorder.cc',
    'hub_test.cc',
    'large_revision_test.cc',
    'many_test.cc',
    'model_test.cc',
    'range_index_test.cc',
    'response_test.cc',
    dependencies : [test_dep, watch_dep, proto_dep],
  ),
  suite : 'quick',
)
test(
  'watch_etcd',
  executable(
    'watch_etcd_test',
    'etcd_test.cc',
    'fake_history.cc',
    'recorder.cc',
    dependencies : [test_dep, watch_dep, grpc_client_dep, peers_dep, proto_dep],
  ),
  suite : 'quick',
  timeout : 120,
)
