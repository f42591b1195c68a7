test(
  'v3',
  executable(
    'v3_test',
    'respond_test.cc',
    'caller_test.cc',
    'check_test.cc',
    'gunzip_test.cc',
    'leader_gate_test.cc',
    'method_table_test.cc',
    'overlap_model.cc',
    'renewal_window_test.cc',
    'reply_test.cc',
    'txn_overlap_test.cc',
    'wait_for_capacity_test.cc',
    '../replica/hand_member.cc',
    '../replica/hand_ports.cc',
    dependencies : [
      test_dep, v3_dep, auth_world_dep, proto_dep, raft_testing_dep, replica_testing_dep, zlib_dep,
    ],
  ),
  suite : 'quick',
)
