# Consensus. Pure: no clock, socket, file or thread.
raft_lib = static_library(
  'raft',
  'configuration.cc',
  'core.cc',
  'describe.cc',
  'election.cc',
  'entry_log.cc',
  'failover.cc',
  'follower.cc',
  'invariants.cc',
  'leader.cc',
  'node.cc',
  'pending_writes.cc',
  'read_rounds.cc',
  'replication.cc',
  'shared_log.cc',
  'state.cc',
  include_directories : root_inc,
  cpp_args : coverage_args,
  dependencies : [common_dep],
)
raft_dep = declare_dependency(link_with : raft_lib, dependencies : [common_dep])
