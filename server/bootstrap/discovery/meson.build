# Finds a new cluster's members through a discovery service, by etcd's two protocols.
discovery_lib = static_library(
  'discovery',
  'discover.cc',
  'registry.cc',
  'ticket.cc',
  'v2_service.cc',
  'v3_service.cc',
  'web_client.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [cluster_client_dep, config_dep, http_dep, membership_dep, message_json_dep],
)
discovery_dep = declare_dependency(
  link_with : discovery_lib,
  dependencies : [cluster_client_dep, config_dep, http_dep, membership_dep, message_json_dep],
)
