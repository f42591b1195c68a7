# Compression and encryption of backups and exports.
pack_lib = static_library(
  'pack',
  'age.cc',
  'age_keys.cc',
  'gzip_stream.cc',
  'packer.cc',
  'unpacker.cc',
  'zstd_stream.cc',
  include_directories : root_inc,
  cpp_args : warm_args,
  dependencies : [common_dep, tls_dep, zlib_dep, zstd_dep],
)
pack_dep = declare_dependency(
  link_with : pack_lib,
  dependencies : [common_dep, tls_dep, zlib_dep, zstd_dep],
)
