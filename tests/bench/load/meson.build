# The load generator of scripts/bench.
executable(
  'quorate-load',
  'auth.cc',
  'balancer.cc',
  'calls.cc',
  'fill.cc',
  'heads.cc',
  'kv.cc',
  'leases.cc',
  'loop.cc',
  'main.cc',
  'objects.cc',
  'pipe.cc',
  'pods.cc',
  'reads.cc',
  'requests.cc',
  'socket.cc',
  'stall_watch.cc',
  'updates.cc',
  'watch.cc',
  'watcher.cc',
  'watches.cc',
  dependencies : [cli11_dep, grpc_client_dep, openssl_dep, proto_dep, threads_dep],
  include_directories : root_inc,
  build_by_default : false,
  override_options : 'unity=off',  # a file is a program: each has its Options
)
# Puts a distance between the members.
executable('quorate-relay', 'relay.cc', dependencies : threads_dep, build_by_default : false)
