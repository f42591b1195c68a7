# The routes under /kv/. They call the services of v3_lib, whose application opens them.
v3_plain_lib = static_library(
  'v3_plain',
  'conditions.cc',
  'events.cc',
  'key_json.cc',
  'login.cc',
  'operation.cc',
  'origin.cc',
  'problem.cc',
  'read.cc',
  'request.cc',
  'response.cc',
  'routes.cc',
  'watch.cc',
  'write.cc',
  include_directories : root_inc,
  dependencies : [
    common_dep, proto_dep, message_dep, grpc_wire_dep, message_json_dep, net_dep, replica_dep,
    metrics_dep, http_server_dep,
  ],
)
