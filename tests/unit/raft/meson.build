raft_testing_lib = static_library(
  'raft_testing',
  'conf_change_text.cc',
  'durable_log.cc',
  include_directories : root_inc,
  dependencies : raft_dep,
)
raft_testing_dep = declare_dependency(link_with : raft_testing_lib, dependencies : raft_dep)

# A separate library, because it needs doctest and the simulation does not link doctest.
raft_cluster_lib = static_library(
  'raft_cluster', 'cluster.cc',
  include_directories : root_inc,
  dependencies : [raft_testing_dep, doctest_dep],
)

test(
  'raft',
  executable(
    'raft_test',
    'commit_test.cc',
    'configuration_test.cc',
    'describe_test.cc',
    'election_test.cc',
    'entry_log_test.cc',
    'failover_test.cc',
    'flow_test.cc',
    'hostile_test.cc',
    'membership_test.cc',
    'pending_writes_test.cc',
    'persistence_test.cc',
    'pre_vote_test.cc',
    'propose_test.cc',
    'read_index_test.cc',
    'replication_test.cc',
    'restart_test.cc',
    'fetch_test.cc',
    'shared_log_test.cc',
    'snapshot_test.cc',
    'terms_test.cc',
    'transfer_test.cc',
    link_with : raft_cluster_lib,
    dependencies : [test_dep, raft_testing_dep],
  ),
  suite : 'quick',
)

# Transcripts. After an intended change, run by hand with --rewrite.
test(
  'raft_golden',
  executable(
    'raft_golden_test',
    'golden/golden_test.cc',
    'golden/transcript.cc',
    include_directories : root_inc,
    link_with : raft_cluster_lib,
    dependencies : [doctest_dep, raft_testing_dep],
  ),
  args : [meson.project_source_root() / 'tests/unit/golden/raft'],
  suite : 'quick',
)
