# Messages as JSON and back, for the gateway and the command line.
message_json_lib = static_library(
  'message_json',
  'base64.cc',
  'decode.cc',
  'encode.cc',
  'gateway_error.cc',
  'integer.cc',
  'parse.cc',
  'scanner.cc',
  'string_literal.cc',
  dependencies : [common_dep, protobuf_dep],
)
message_json_dep = declare_dependency(
  link_with : message_json_lib,
  dependencies : common_dep,
)
