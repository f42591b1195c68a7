# The load generator of scripts/bench.
executable(
  'quorate-load',
  'auth.cc',
  'calls.cc',
  'fill.cc',
  'heads.cc',
  'kv.cc',
  'leases.cc',
  'loop.cc',
  'main.cc',
  'pipe.cc',
  'reads.cc',
  'requests.cc',
  'watch.cc',
  'watches.cc',
  dependencies : [cli11_dep, grpc_client_dep, proto_dep],
  include_directories : root_inc,
  build_by_default : false,
  override_options : 'unity=off',  # a file is a program: each has its Options
)
