test(
  'backup_folder',
  executable(
    'backup_folder_test',
    'archive_test.cc',
    'archive_times_test.cc',
    'backup_disk_test.cc',
    'backup_folder_test.cc',
    'block_times_test.cc',
    'bucket_test.cc',
    'disk_error_test.cc',
    'restore_plan_test.cc',
    'restore_point_test.cc',
    'review_test.cc',
    'spool_test.cc',
    '../backend/sample_rows.cc',
    '../datadir/file_changes.cc',
    dependencies : [test_dep, backup_dep, fake_disk_dep, backend_dep],
  ),
  env : {'TMPDIR' : '/dev/shm'},  # hundreds of syncs, which these tests do not need
  suite : 'quick',
)
