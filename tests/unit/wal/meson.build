test(
  'wal',
  executable(
    'wal_test',
    'crash_test.cc',
    'corruption_test.cc',
    'dump_test.cc',
    'failure_test.cc',
    'fetch_test.cc',
    'format_test.cc',
    'kill_test.cc',
    'tail_test.cc',
    'wal_test.cc',
    'workload.cc',
    dependencies : [test_dep, fake_disk_dep, wal_dump_dep],
  ),
  timeout : 300,
  kwargs : schedule.get('wal', {}),
)
