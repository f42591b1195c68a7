# Prometheus metrics: cells that hot paths update, and the text that a scrape returns.
metrics_cells_lib = static_library(
  'metrics_cells', 'cell.cc', 'family.cc',
  include_directories : root_inc,
  dependencies : common_dep,
)
metrics_lib = static_library(
  'metrics',
  'grpc_metrics.cc',
  'metrics.cc',
  'network_metrics.cc',
  'process_metrics.cc',
  'recent_fsyncs.cc',
  'registry.cc',
  'server_metrics.cc',
  'storage_metrics.cc',
  'text.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  link_with : metrics_cells_lib,
  dependencies : [common_dep, heap_dep, proto_dep],
)
metrics_dep = declare_dependency(link_with : metrics_lib, dependencies : [common_dep])
