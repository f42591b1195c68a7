# The wire messages: generated, no logic. Warnings are off: the code is not ours.
protoc = find_program('protoc')

proto_sources = []
foreach name : [
  'auth', 'health', 'inspect', 'kv', 'lease', 'membership', 'raft', 'raft_internal', 'rpc',
  'v3election', 'v3lock',
]
  proto_sources += custom_target(
    name + '_proto',
    input : name + '.proto',
    output : ['@BASENAME@.pb.cc', '@BASENAME@.pb.h'],
    command : [protoc, '--proto_path=@CURRENT_SOURCE_DIR@', '--cpp_out=@OUTDIR@', '@INPUT@'],
  )
endforeach

proto_lib = static_library(
  'proto', proto_sources,
  dependencies : [precompiled_dep, protobuf_dep],
  cpp_args : ['-w'],
  override_options : ['unity=off'],
)
# Includers write "proto/rpc.pb.h"; the generated files name each other without the folder.
proto_headers = []
foreach source : proto_sources
  proto_headers += source[1]
endforeach
proto_dep = declare_dependency(
  link_with : proto_lib,
  sources : proto_headers,
  compile_args : ['-isystem' + meson.current_build_dir(), '-isystem' + meson.project_build_root()],
  dependencies : protobuf_dep,
)
