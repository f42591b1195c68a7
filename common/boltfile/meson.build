# etcd's snapshot files: a bounded reader, a streaming writer.
boltfile_lib = static_library(
  'boltfile',
  'bucket.cc',
  'cursor.cc',
  'file.cc',
  'file_writer.cc',
  'meta.cc',
  'page.cc',
  'page_buffer.cc',
  'resident_set.cc',
  'trailer.cc',
  'tree_shape.cc',
  include_directories : root_inc,
  cpp_args : mapped_args,
  dependencies : [common_dep, openssl_dep],
)
boltfile_dep = declare_dependency(link_with : boltfile_lib, dependencies : common_dep)
