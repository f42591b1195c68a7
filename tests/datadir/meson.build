test(
  'datadir',
  executable(
    'datadir_test',
    'data_dir_test.cc',
    'defragment_test.cc',
    'file_changes.cc',
    'forced_test.cc',
    'import_snapshot_test.cc',
    'kill_test.cc',
    'new_directory_test.cc',
    'received_state.cc',
    'sample_snapshot.cc',
    'snapshot_receiver_test.cc',
    'take_over_test.cc',
    dependencies : [test_dep, datadir_dep, event_loop_dep],
  ),
  timeout : 120,
)
