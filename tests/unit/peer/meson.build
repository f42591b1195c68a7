test(
  'peer',
  executable(
    'peer_test',
    'frames_test.cc',
    'peer_headers_test.cc',
    'leader_wire_test.cc',
    'message_codec_test.cc',
    'post_sender_test.cc',
    'send_queue_test.cc',
    'traffic_test.cc',
    'transport_test.cc',
    dependencies : [test_dep, peer_dep, peers_dep, proto_dep],
  ),
  suite : 'quick',
)
test(
  'peer-etcd',
  executable(
    'etcd_peer_test',
    'etcd_responses_test.cc',
    'etcd_cluster_test.cc',
    'member_lists_test.cc',
    dependencies : [test_dep, peer_dep, peers_dep],
  ),
  suite : 'quick',
)
