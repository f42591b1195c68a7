resolv_dep = cpp.find_library('resolv')

# What both programs need. Each entry one idea; see the headers.
common_lib = static_library(
  'common',
  'appender.cc',
  'comma_list.cc',
  'crc32c.cc',
  'disk_room.cc',
  'ensure.cc',
  'error.cc',
  'go_text.cc',
  'hex.cc',
  'journal_sink.cc',
  'line_writer.cc',
  'log_line.cc',
  'log_queue.cc',
  'log_sampler.cc',
  'log_sink.cc',
  'pem_file.cc',
  'printable.cc',
  'resolved_url.cc',
  'rfc3339.cc',
  'rng.cc',
  'rotating_file.cc',
  'service_lookup.cc',
  'shared_bytes.cc',
  'stop_process.cc',
  'text_encoding.cc',
  'thread_priority.cc',
  'typed_path.cc',
  'url.cc',
  'utf8.cc',
  'wire.cc',
  'version.cc',
  'worker_thread.cc',
  cpp_args : '-DQUORATE_VERSION="' + meson.project_version() + '"',
  include_directories : root_inc,
  dependencies : [boost_dep, fmt_dep, resolv_dep, threads_dep],
)
common_dep = declare_dependency(
  link_with : common_lib,
  include_directories : root_inc,
  dependencies : [boost_dep, resolv_dep, threads_dep],
)

# For the programs that write the manual pages at build time.
man_page_lib = static_library(
  'man_page', 'man_page.cc',
  include_directories : root_inc,
  dependencies : common_dep,
)
man_page_dep = declare_dependency(link_with : man_page_lib, dependencies : common_dep)

heap_lib = static_library(
  'heap', 'heap.cc',
  include_directories : root_inc,
  cpp_args : jemalloc_dep.found() ? ['-DQUORATE_JEMALLOC'] : [],
  dependencies : jemalloc_dep,
)
heap_dep = declare_dependency(
  link_with : heap_lib,
  include_directories : root_inc,
  dependencies : jemalloc_dep,
)

message_lib = static_library(
  'message', 'parse_message.cc',
  include_directories : root_inc,
  dependencies : [protobuf_dep],
)
message_dep = declare_dependency(
  link_with : message_lib,
  include_directories : root_inc,
  dependencies : [protobuf_dep],
)

# Asio's own code, once for every program.
asio_lib = static_library(
  'asio', 'asio_library.cc',
  dependencies : [boost_dep, openssl_dep, threads_dep],
  cpp_args : ['-w'],
  override_options : ['warning_level=0', 'werror=false'],
)
asio_dep = declare_dependency(
  link_with : asio_lib,
  dependencies : [boost_dep, openssl_dep, threads_dep],
)

# Beast's likewise.
beast_lib = static_library(
  'beast', 'beast_library.cc',
  dependencies : [asio_dep],
  cpp_args : ['-w'],
  override_options : ['warning_level=0', 'werror=false'],
)
beast_dep = declare_dependency(link_with : beast_lib, dependencies : [asio_dep])

event_loop_lib = static_library(
  'event_loop', 'blocking_call.cc', 'event_loop.cc',
  include_directories : root_inc,
  dependencies : [common_dep, asio_dep],
)
event_loop_dep = declare_dependency(
  link_with : event_loop_lib,
  dependencies : [common_dep, asio_dep],
)

subdir('boltfile')
subdir('dial')
subdir('grpc')
subdir('http')
subdir('json')
