test(
  'membership',
  executable(
    'membership_test',
    'downgrade_test.cc',
    'ids_test.cc',
    'leader_links_test.cc',
    'members_test.cc',
    'reconfiguration_test.cc',
    'rollout_test.cc',
    'running_cluster_test.cc',
    dependencies : [test_dep, membership_dep],
  ),
  suite : 'quick',
)
