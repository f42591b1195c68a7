# `quorate gateway start`: passes TCP connections on to the members of a cluster.
tcp_gateway_lib = static_library(
  'tcp_gateway',
  'gateway.cc',
  'splice.cc',
  'targets.cc',
  include_directories : root_inc,
  dependencies : [dial_dep, net_dep],
)
tcp_gateway_dep = declare_dependency(
  link_with : tcp_gateway_lib,
  dependencies : [dial_dep, net_dep],
)
