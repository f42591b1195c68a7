# The log on disk.
wal_lib = static_library(
  'wal',
  'directory.cc',
  'entry_reader.cc',
  'format.cc',
  'group_builder.cc',
  'log_reader.cc',
  'live_copy.cc',
  'new_log.cc',
  'recover.cc',
  'replay.cc',
  'segment_reader.cc',
  'segment_preallocator.cc',
  'wal.cc',
  'writer.cc',
  include_directories : root_inc,
  cpp_args : coverage_args,
  dependencies : [common_dep],
)
wal_dep = declare_dependency(link_with : wal_lib, dependencies : [common_dep])

# The reader tool.
wal_dump_lib = static_library(
  'wal_dump',
  'dump/dump_log.cc',
  'dump/entry_hint.cc',
  include_directories : root_inc,
  cpp_args : coverage_args,
  dependencies : [proto_dep, wal_dep],
)
wal_dump_dep = declare_dependency(link_with : wal_dump_lib, dependencies : [proto_dep, wal_dep])
wal_dump = executable(
  'quorate-wal-dump', 'dump/dump.cc',
  include_directories : root_inc,
  cpp_args : coverage_args,
  dependencies : [wal_dump_dep],
  install : true,
)
