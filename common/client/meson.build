# What all clients of a cluster share, in the server and in the command line.
cluster_client_lib = static_library(
  'cluster_client',
  'address.cc',
  'client.cc',
  'login.cc',
  'login_rule.cc',
  'round.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [grpc_client_dep, http_dep, message_json_dep, pack_dep, proto_dep],
)
cluster_client_dep = declare_dependency(
  link_with : cluster_client_lib,
  dependencies : [grpc_client_dep, http_dep, message_json_dep, proto_dep],
)
