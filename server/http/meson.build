# What both versions of the API need above the connections.
http_server_lib = static_library(
  'http_server',
  'authorization.cc',
  'memory_queue.cc',
  'response_budget.cc',
  'policy.cc',
  'redirect.cc',
  'sender.cc',
  'text_handler.cc',
  'write_gate.cc',
  cpp_args : hot_args,
  include_directories : root_inc,
  dependencies : [common_dep, net_dep],
)
http_server_dep = declare_dependency(link_with : http_server_lib, dependencies : net_dep)
