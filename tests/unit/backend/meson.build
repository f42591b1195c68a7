backend_test = executable(
  'backend_test',
  'backend_file_test.cc',
  'bulk_file_test.cc',
  'crash_test.cc',
  'defragment_test.cc',
  'etcd_snapshot_test.cc',
  'v2_tables_test.cc',
  'chunk_outlet_test.cc',
  'gathered_writes_test.cc',
  'index_rows_test.cc',
  'manifest_test.cc',
  'mapped_rows_test.cc',
  'page_gaps_test.cc',
  'refusal_test.cc',
  'row_loader_test.cc',
  'row_reader_test.cc',
  'row_scan_test.cc',
  'row_sums_test.cc',
  'sample_rows.cc',
  'scan_files_test.cc',
  'short_read_ahead_test.cc',
  'backend_test.cc',
  'sqlite_snapshot_test.cc',
  'backend_writer_test.cc',
  'vacuum_policy_test.cc',
  'vacuum_test.cc',
  'watched_files.cc',
  dependencies : [test_dep, boltfile_dep, event_loop_dep, sqlite_dep, backend_dep],
)
# The cases on checkpoints are a test of their own, because CI also runs them under TSan.
test(
  'backend', backend_test, args : ['--test-case-exclude=*checkpoint*'], timeout : 120,
  suite : 'quick',
)
test(
  'checkpoints', backend_test, args : ['--test-case=*checkpoint*'], timeout : 120,
  suite : 'quick',
)
