# A disk that forgets, tears and fails.
fake_disk_lib = static_library(
  'fake_disk', 'fake_disk.cc',
  include_directories : root_inc,
  dependencies : [wal_dep],
)
fake_disk_dep = declare_dependency(link_with : fake_disk_lib, dependencies : [wal_dep])

# Whole clusters in one thread, on a fake clock, network and disk.
sim_lib = static_library(
  'sim',
  'clients/client_checker.cc',
  'clients/clients.cc',
  'cluster_simulation.cc',
  'drills.cc',
  'faults.cc',
  'clients/lease_clients.cc',
  'storage/memory_storage.cc',
  'model.cc',
  'network.cc',
  'clients/operators.cc',
  'clients/promotion_checker.cc',
  'raft/raft_checker.cc',
  'raft/raft_member.cc',
  'raft/raft_simulation.cc',
  'clients/range_call.cc',
  'replica_member.cc',
  'scheduler.cc',
  'simulation.cc',
  'space/space_checker.cc',
  'space/space_clients.cc',
  'space/space_ports.cc',
  'space/space_scenario.cc',
  'storage/sqlite_storage.cc',
  'storage/backend.cc',
  'trace.cc',
  'clients/wait_checker.cc',
  'clients/watch_client.cc',
  '../unit/watch/recorder.cc',
  include_directories : root_inc,
  dependencies : [raft_testing_dep, replica_testing_dep, auth_world_dep, datadir_dep],
)
sim_dep = declare_dependency(
  link_with : sim_lib,
  dependencies : [raft_testing_dep, replica_testing_dep, auth_world_dep, datadir_dep],
)

sim_test = executable(
  'sim_test', 'sim_main.cc', 'joining/join_process.cc', 'joining/join_simulation.cc',
  dependencies : [sim_dep, bootstrap_rules_dep, jemalloc_dep],
)
# A sanitized or emulated program is up to a hundred times slower.
sim_is_slow = is_sanitized or meson.is_cross_build()
sim_steps = sim_is_slow ? ['--steps', '10000'] : []
sim_seeds = sim_is_slow ? ['--seeds', '4', sim_steps] : []
# One series of seeds, in parts that run side by side.
per_part = sim_is_slow ? 1 : 75
foreach part : range(4)
  name = 'sim_@0@'.format(part + 1)
  test(
    name,
    sim_test,
    args : ['--skip', (part * per_part).to_string(), '--seeds', per_part.to_string(), sim_steps],
    suite : ['quick', 'sim'],
    timeout : 120,
    kwargs : schedule.get(name, {}),
  )
endforeach
test(
  'sim_join', sim_test, args : ['--join', sim_seeds], timeout : 120,
  suite : 'quick',
  kwargs : schedule.get('sim_join', {}),
)
test(
  'sim_space', sim_test, args : ['--space', sim_is_slow ? sim_seeds : ['--seeds', '60']],
  timeout : 120,
  suite : 'quick',
  kwargs : schedule.get('sim_space', {}),
)
test(
  'sim_raft', sim_test, args : ['--raft', sim_seeds], timeout : 120,
  suite : 'quick',
  kwargs : schedule.get('sim_raft', {}),
)
test(
  'sim_sqlite',
  sim_test,
  args : ['--sqlite', sim_is_slow ? sim_seeds : ['--seeds', '30']],
  # The power cuts are simulated, so no real disk has to sync.
  env : import('fs').is_dir('/dev/shm') ? {'TMPDIR': '/dev/shm'} : {},
  suite : 'quick',
  timeout : 120,
  kwargs : schedule.get('sim_sqlite', {}),
)
test(
  'sim_parts',
  executable(
    'sim_parts_test', 'parts_test.cc', 'joining/joiner_test.cc',
    dependencies : [test_dep, sim_dep, bootstrap_rules_dep],
  ),
  suite : 'quick',
)

# A model checker of Raft. Its speed decides how deep it gets, so it is optimised.
explorer_test = executable(
  'explorer_test', 'explorer/explorer_main.cc', 'explorer/fingerprint.cc', 'explorer/history.cc',
  'explorer/machine.cc', 'explorer/memo.cc', 'explorer/schedule.cc',
  include_directories : root_inc,
  dependencies : [raft_testing_dep, boost_dep, jemalloc_dep],
)
test(
  'explorer', explorer_test, args : sim_is_slow ? ['--deviations', '1'] : [],
  suite : 'quick',
  timeout : 120,
  kwargs : schedule.get('explorer', {}),
)
foreach start : ['voters', 'learner', 'founding', 'plain', 'restored']
  name = 'explorer_' + start
  test(
    name,
    explorer_test,
    args : ['--start', start, '--deviations', sim_is_slow ? '2' : '3', '--milestones'],
    suite : start == 'learner' ? 'slow' : 'on-demand',
    timeout : 600,
    kwargs : schedule.get(name, {}),
  )
endforeach

# An operator who makes mistakes with two clusters, against the decision of the start.
mistakes_sim_test = executable(
  'mistakes_sim_test', 'mistakes/checks.cc', 'mistakes/host.cc', 'mistakes/mistakes_main.cc',
  'mistakes/operator.cc', 'mistakes/raft.cc', 'mistakes/replication.cc',
  include_directories : root_inc,
  cpp_args : warm_args,
  dependencies : [bootstrap_rules_dep, raft_dep],
)
test(
  'sim_mistakes',
  mistakes_sim_test,
  args : sim_is_slow ? ['--seeds', '10'] : [],
  suite : 'quick',
  timeout : 120,
  kwargs : schedule.get('sim_mistakes', {}),
)

# The uploaders of a cluster, against a bucket that fails, fills up, lags and loses objects.
uploads_sim_test = executable(
  'uploads_sim_test', 'uploads/bucket.cc', 'uploads/checks.cc', 'uploads/host.cc',
  'uploads/scenarios.cc', 'uploads/uploads_main.cc', 'uploads/world.cc', 'scheduler.cc',
  include_directories : root_inc,
  dependencies : backup_dep,
)
test(
  'sim_uploads',
  uploads_sim_test,
  args : sim_is_slow ? ['--seeds', '5'] : [],
  suite : 'quick',
  timeout : 120,
  kwargs : schedule.get('sim_uploads', {}),
)

# The scheduler of compaction, vacuum and repack, beside readers and a disk that fills.
test(
  'sim_size',
  executable(
    'size_sim_test', 'size_maintenance.cc',
    cpp_args : warm_args,
    dependencies : [backend_dep, replica_dep],
  ),
  args : sim_is_slow ? ['--seeds', '2'] : [],
  suite : 'quick',
  timeout : 120,
)

test(
  'sim_disk',
  executable(
    'disk_sim_test', 'disk_sweep_main.cc', cpp_args : warm_args, dependencies : replica_dep,
  ),
  suite : 'quick',
  timeout : 120,
)

# The writes that wait for a nearly full disk.
test(
  'sim_write_queue',
  executable(
    'write_queue_sim_test', 'write_queue_main.cc', '../unit/replica/hand_member.cc',
    '../unit/replica/hand_ports.cc',
    dependencies : [auth_world_dep, raft_testing_dep, replica_testing_dep],
  ),
  args : sim_is_slow ? ['--seeds', '2'] : [],
  suite : 'quick',
  timeout : 120,
)

# The founding of clusters. It needs neither Raft nor a store, so it is a small program of its own.
founding_sim_test = executable(
  'founding_sim_test', 'founding/founding_main.cc', 'founding/host.cc', 'founding/world.cc',
  include_directories : root_inc,
  dependencies : bootstrap_rules_dep,
)
test(
  'sim_founding',
  founding_sim_test,
  args : sim_is_slow ? ['--seeds', '100'] : [],
  suite : 'quick',
  timeout : 120,
  kwargs : schedule.get('sim_founding', {}),
)
