test(
  'metrics',
  executable(
    'metrics_test',
    '../common/child_process.cc',
    'cell_test.cc',
    'etcd_metrics_test.cc',
    'family_test.cc',
    'grpc_metrics_test.cc',
    'process_metrics_test.cc',
    'recent_fsyncs_test.cc',
    'registry_test.cc',
    'server_metrics_test.cc',
    'text_test.cc',
    cpp_args : '-DGOLDEN_DIR="' + meson.current_source_dir() + '"',
    dependencies : [test_dep, metrics_dep, peers_dep],
  ),
  suite : 'quick',
)
