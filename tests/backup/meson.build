test(
  'backup_folder',
  executable(
    'backup_folder_test',
    'archive_test.cc',
    'backup_disk_test.cc',
    'backup_folder_test.cc',
    'block_times_test.cc',
    'restore_point_test.cc',
    'review_test.cc',
    'spool_test.cc',
    '../backend/sample_rows.cc',
    dependencies : [test_dep, backup_dep, fake_disk_dep, backend_dep],
  ),
)
