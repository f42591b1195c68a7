# The client half of HTTP/1.1.
http_lib = static_library(
  'http',
  'client.cc',
  'connection.cc',
  'fetch.cc',
  'message.cc',
  'proxy.cc',
  'response_parser.cc',
  'web_address.cc',
  include_directories : root_inc,
  dependencies : [dial_dep, beast_dep],
)
http_dep = declare_dependency(link_with : http_lib, dependencies : [dial_dep, beast_dep])
