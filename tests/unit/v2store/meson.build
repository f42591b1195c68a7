test(
  'v2store',
  executable(
    'v2store_test',
    'auth/access_test.cc',
    'auth/records_test.cc',
    'command_test.cc',
    'document_test.cc',
    'frozen_walk_test.cc',
    'store_test.cc',
    'model.cc',
    'model_test.cc',
    'path_test.cc',
    'restore_test.cc',
    'tree_test.cc',
    'watchers_test.cc',
    dependencies : [test_dep, v2store_dep, proto_dep],
  ),
  suite : 'quick',
)

# Against a running etcd.
test(
  'v2store_etcd',
  executable(
    'v2store_etcd_test',
    'auth/etcd_test.cc',
    'etcd_pair.cc',
    'etcd_snapshot_test.cc',
    'etcd_test.cc',
    'etcd_watch_test.cc',
    dependencies : [test_dep, http_client_dep, v2store_dep, peers_dep, proto_dep],
  ),
  suite : 'quick',
  timeout : 120,
)
