# The version 2 keyspace: tree, events, watches. Pure.
keyspace_lib = static_library(
  'keyspace',
  'command.cc',
  'document_parts.cc',
  'document_reader.cc',
  'document_writer.cc',
  'event.cc',
  'event_json.cc',
  'expiry_queue.cc',
  'failure.cc',
  'history.cc',
  'keyspace.cc',
  'keyspace_write.cc',
  'path.cc',
  'statistics.cc',
  'stored_node.cc',
  'tree.cc',
  'tree_walk.cc',
  'watchers.cc',
  cpp_args : hot_args,
  include_directories : root_inc,
  dependencies : [common_dep, json_dep, message_json_dep],
)
keyspace_dep = declare_dependency(
  link_with : keyspace_lib,
  dependencies : [common_dep, message_json_dep],
)

subdir('auth')
