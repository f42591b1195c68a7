test(
  'lease',
  executable(
    'lease_test',
    'attached_keys_test.cc',
    'lease_table_test.cc',
    'etcd_test.cc',
    'key_blocks_test.cc',
    'lessor_model_test.cc',
    'lessor_test.cc',
    'record_test.cc',
    'expiry_tracker_test.cc',
    'timer_wheel_test.cc',
    dependencies : [test_dep, boltfile_dep, lease_dep, peers_dep, proto_dep],
  ),
  suite : 'quick',
  timeout : 120,
)
