test(
  'fs',
  executable(
    'fs_test',
    'descriptor_test.cc',
    'durable_test.cc',
    'posix_disk_test.cc',
    'small_files_test.cc',
    'temp_file_test.cc',
    dependencies : [test_dep, backup_dep, bootstrap_dep, fake_disk_dep],
  ),
  suite : 'quick',
)
