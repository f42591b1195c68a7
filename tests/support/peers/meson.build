# With the suffix .so, Meson would link this library into the tests.
cpus_library = custom_target(
  input : '../cpus.c',
  output : 'cpus.preload',
  command : [cpp.cmd_array(), '-shared', '-fPIC', '-xc', '@INPUT@', '-o', '@OUTPUT@', '-ldl'],
)

# Real servers and their certificates, for the tests that need them.
peers_lib = static_library(
  'peers',
  'certificates.cc',
  'command.cc',
  'etcd_process.cc',
  'port.cc',
  cpus_library,
  cpp_args : '-DCPUS_LIBRARY="@0@"'.format(cpus_library.full_path()),
  include_directories : root_inc,
  dependencies : [common_dep, openssl_dep],
)
peers_dep = declare_dependency(link_with : peers_lib, dependencies : [common_dep, openssl_dep])

http_client_lib = static_library(
  'http_client', 'http_client.cc',
  include_directories : root_inc,
  dependencies : [common_dep, message_json_dep, net_dep],
)
http_client_dep = declare_dependency(
  link_with : http_client_lib,
  dependencies : [common_dep, net_dep],
)
