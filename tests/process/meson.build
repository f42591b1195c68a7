# Tests of the server as a process: it is killed, given bad files, and used by real clients.
kill_test = executable(
  'kill_test', 'kill_test.cc',
  dependencies : [cli11_dep, grpc_client_dep, peers_dep, proto_dep],
)

watch_test = executable(
  'watch_test',
  'watch_test.cc',
  'watching/history.cc',
  'watching/watching.cc',
  'watching/writing.cc',
  dependencies : [cli11_dep, grpc_client_dep, peers_dep, proto_dep],
)
test('watch_process', watch_test, args : [quorate], timeout : 300)

# Attacks the server from outside; requires the Python package for HPACK. It checks times and
# memory, which are unreliable on a shared machine, so run it by hand like a benchmark: meson test
# -C build/release --benchmark
benchmark(
  'hostile',
  find_program('/usr/bin/python3'),
  args : [files('hostile_test.py'), quorate],
  timeout : 600,
)
# Two PostgreSQL servers under Patroni. Takes minutes, and needs packages that few machines have.
benchmark(
  'patroni',
  find_program('/usr/bin/python3'),
  args : ['-B', files('patroni_test.py'), '--server', quorate],
  timeout : 1200,
)
test(
  'old_data',
  find_program('/usr/bin/python3'),
  args : ['-B', files('old_data_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'cluster',
  find_program('/usr/bin/python3'),
  args : ['-B', files('cluster_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'cluster_v2',
  find_program('/usr/bin/python3'),
  args : ['-B', files('cluster_v2_test.py'), '--server', quorate, '--ctl', quoratectl],
  timeout : 120,
)
test(
  'catch_up',
  find_program('/usr/bin/python3'),
  args : ['-B', files('catch_up_test.py'), '--server', quorate],
  timeout : 180,
)
test(
  'cluster_faults',
  find_program('/usr/bin/python3'),
  args : ['-B', files('cluster_faults_test.py'), '--server', quorate],
  timeout : 300,
)
test(
  'mixed_cluster',
  find_program('/usr/bin/python3'),
  args : ['-B', files('mixed_cluster_test.py'), '--server', quorate],
  timeout : 180,
)
# Builds an earlier release first.
test(
  'upgrade',
  find_program('/usr/bin/python3'),
  args : ['-B', files('upgrade_test.py'), '--server', quorate],
  suite : 'on-demand',
  timeout : 1200,
)
# Moves more than a gigabyte.
test(
  'huge_value',
  find_program('/usr/bin/python3'),
  args : ['-B', files('huge_value_test.py'), '--server', quorate],
  suite : 'on-demand',
  timeout : 300,
)
foreach name : [
  'discovery', 'history', 'members', 'recovery', 'restoring', 'silent_network', 'snapshot_files',
  'v2_faults',
]
  test(
    name,
    find_program('/usr/bin/python3'),
    args : ['-B', files(name + '_test.py'), '--server', quorate, '--ctl', quoratectl],
    timeout : 180,
  )
endforeach
test(
  'peer_tls',
  find_program('/usr/bin/python3'),
  args : ['-B', files('peer_tls_test.py'), '--server', quorate],
  timeout : 120,
)
foreach name : ['forced', 'one_down', 'settings', 'start_scripts', 'wrong_files']
  test(
    name,
    find_program('/usr/bin/python3'),
    args : ['-B', files(name + '_test.py'), '--server', quorate],
    timeout : 300,
  )
endforeach
foreach name : [
  'access_table', 'late_follower', 'members_first', 'request_fields', 'rolling_restart',
]
  test(
    name,
    find_program('/usr/bin/python3'),
    args : ['-B', files(name + '_test.py'), '--server', quorate],
    timeout : 120,
  )
endforeach
foreach name : ['learner_endpoint', 'two_versions', 'without_quorum']
  test(
    name,
    find_program('/usr/bin/python3'),
    args : ['-B', files(name + '_test.py'), '--server', quorate, '--ctl', quoratectl],
    timeout : 180,
  )
endforeach
test(
  'corrupt',
  find_program('/usr/bin/python3'),
  args : ['-B', files('corrupt_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'stalled_disk',
  find_program('/usr/bin/python3'),
  args : ['-B', files('stalled_disk_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'stop',
  find_program('/usr/bin/python3'),
  args : ['-B', files('stop_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'last_bytes',
  find_program('/usr/bin/python3'),
  args : ['-B', files('last_bytes_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'beside',
  find_program('/usr/bin/python3'),
  args : ['-B', files('beside_test.py'), '--server', quorate],
  timeout : 300,
  suite : 'release',
)
test(
  'full_disk',
  find_program('/usr/bin/python3'),
  args : ['-B', files('full_disk_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'restore_disk',
  find_program('/usr/bin/python3'),
  args : ['-B', files('restore_disk_test.py'), '--server', quorate, '--ctl', quoratectl],
  timeout : 120,
)
test(
  'snapshot_memory',
  find_program('/usr/bin/python3'),
  args : ['-B', files('snapshot_memory_test.py'), '--server', quorate, '--ctl', quoratectl],
  timeout : 120,
  suite : 'release',
)
test(
  'steady',
  find_program('/usr/bin/python3'),
  args : ['-B', files('steady_test.py'), '--server', quorate, '--ctl', quoratectl],
  timeout : 120,
  suite : 'release',
)
test(
  'surroundings',
  find_program('/usr/bin/python3'),
  args : ['-B', files('surroundings_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'crowd',
  find_program('/usr/bin/python3'),
  args : ['-B', files('crowd_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'full_memory',
  find_program('/usr/bin/python3'),
  args : ['-B', files('full_memory_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'long_answers',
  find_program('/usr/bin/python3'),
  args : ['-B', files('long_answers_test.py'), '--server', quorate],
  timeout : 180,
  suite : 'release',
)
test(
  'metrics_process',
  find_program('/usr/bin/python3'),
  args : ['-B', files('metrics_test.py'), '--server', quorate],
  timeout : 120,
)
test('kill', kill_test, args : [quorate], timeout : 600)

process_args = [
  '-DQUORATE="@0@"'.format(quorate.full_path()),
  '-DQUORATECTL="@0@"'.format(quoratectl.full_path()),
]
test(
  'backup',
  executable(
    'backup_test', 'backup_test.cc', 'own_backups_test.cc', 'restore_test.cc',
    cpp_args : process_args,
    dependencies : [test_dep, boltfile_dep, http_client_dep, json_dep, peers_dep],
  ),
  depends : [quorate, quoratectl],
  timeout : 600,
)
test(
  'refusals',
  executable(
    'refusals_test', 'refusals_test.cc',
    cpp_args : process_args,
    dependencies : [test_dep, peers_dep, sqlite_dep, wal_dep],
  ),
  depends : [quorate, quoratectl],
  timeout : 120,
)
test(
  'tls',
  executable(
    'tls_test', 'tls_test.cc',
    cpp_args : process_args,
    dependencies : [test_dep, peers_dep],
  ),
  depends : [quorate, quoratectl],
  timeout : 120,
)
test(
  'auth_process',
  executable(
    'auth_process_test',
    'auth_advisories_test.cc',
    'auth_client.cc',
    'auth_test.cc',
    cpp_args : process_args + ['-DWAL_DUMP="@0@"'.format(wal_dump.full_path())],
    dependencies : [test_dep, auth_world_dep, grpc_client_dep, peers_dep, proto_dep],
  ),
  depends : [quorate, quoratectl, wal_dump],
  timeout : 120,
)
test(
  'archive',
  find_program('/usr/bin/python3'),
  args : ['-B', files('archive_test.py'), '--server', quorate, '--ctl', quoratectl],
  timeout : 180,
)
