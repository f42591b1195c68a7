test(
  'grpc',
  executable(
    'grpc_test',
    'channel_test.cc',
    'endpoint_test.cc',
    'frame_test.cc',
    'h2_client_test.cc',
    'h2_server.cc',
    'response_reader_test.cc',
    'scripted_peer.cc',
    'status_test.cc',
    dependencies : [test_dep, grpc_client_dep, nghttp2_dep, peers_dep],
  ),
  suite : 'quick',
)
test(
  'grpc_etcd',
  executable(
    'grpc_etcd_test', 'etcd_test.cc',
    dependencies : [test_dep, grpc_client_dep, peers_dep, proto_dep],
  ),
  suite : 'quick',
  timeout : 120,
)
