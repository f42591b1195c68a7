test(
  'datadir',
  executable(
    'datadir_test',
    'data_dir_test.cc',
    'defragment_test.cc',
    'failure_test.cc',
    'file_changes.cc',
    'forced_test.cc',
    'import_snapshot_test.cc',
    'kill_test.cc',
    'new_directory_test.cc',
    'received_state.cc',
    'sample_snapshot.cc',
    'snapshot_receiver_test.cc',
    'stopped_member_test.cc',
    'take_over_test.cc',
    dependencies : [test_dep, datadir_dep, event_loop_dep],
  ),
  env : {'TMPDIR' : '/dev/shm'},  # thousands of syncs, which a killed process does not need
  suite : 'quick',
  timeout : 120,
  kwargs : schedule.get('datadir', {}),
)
test(
  'etcd_directory',
  executable(
    'etcd_directory_test',
    'etcd/conversion_test.cc',
    'etcd/etcd_log_test.cc',
    'etcd/real_files.cc',
    'etcd/real_files_test.cc',
    'etcd/switch_over_test.cc',
    'file_changes.cc',
    'sample_snapshot.cc',
    dependencies : [
      test_dep, datadir_dep, event_loop_dep, fake_disk_dep, http_client_dep, peers_dep,
    ],
  ),
  env : {'TMPDIR' : '/dev/shm'},  # thousands of syncs, which a killed process does not need
  suite : 'quick',
  timeout : 600,
  kwargs : schedule.get('etcd_directory', {}),
)
