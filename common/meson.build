resolv_dep = cpp.find_library('resolv')

# Their compiler flags only define macros for Windows, and the precompiled header lacks those.
text_deps = []
foreach library : [absl_strings_dep, absl_time_dep, utf8proc_dep]
  text_deps += library.partial_dependency(includes : true, link_args : true)
endforeach

# Warnings are off, because protoc wrote this code.
proto_lib = static_library(
  'proto', proto_sources,
  dependencies : [precompiled_dep, protobuf_dep],
  cpp_args : ['-w'],
  override_options : ['unity=off'],
)
proto_dep = declare_dependency(
  link_with : proto_lib,
  dependencies : [proto_headers_dep, protobuf_dep],
)

# Code that both the server and the command line need.
common_lib = static_library(
  'common',
  'text/appender.cc',
  'text/clean_path.cc',
  'text/comma_list.cc',
  'crc32c.cc',
  'fs/disk_space.cc',
  'ensure.cc',
  'error.cc',
  'etcd_error.cc',
  'text/go_text.cc',
  'text/hex.cc',
  'json/base64.cc',
  'json/reader.cc',
  'json/string_literal.cc',
  'json/writer.cc',
  'log/journal_sink.cc',
  'log/line_writer.cc',
  'log/log_file.cc',
  'log/log_line.cc',
  'log/log_queue.cc',
  'log/log_sampler.cc',
  'log/log_sink.cc',
  'fs/pem_file.cc',
  'text/printable.cc',
  'sys/resolved_url.cc',
  'text/rfc3339.cc',
  'text/shell_word.cc',
  'rng.cc',
  'log/rotating_file.cc',
  'sys/service_lookup.cc',
  'shared_bytes.cc',
  'text/spelling.cc',
  'stop_process.cc',
  'text/text_encoding.cc',
  'sys/call_filter.cc',
  'sys/thread_priority.cc',
  'text/typed_path.cc',
  'text/typed_time.cc',
  'text/url.cc',
  'text/url_escape.cc',
  'text/utf8.cc',
  'wire.cc',
  'version.cc',
  'sys/worker_thread.cc',
  'fs/change_owner.cc',
  'fs/copy_file.cc',
  'fs/descriptor.cc',
  'fs/durable.cc',
  'fs/parent_directories.cc',
  'fs/held_directory.cc',
  'fs/lasting_file.cc',
  'fs/mapped_file.cc',
  'fs/posix_disk.cc',
  'fs/scratch_directory.cc',
  'fs/temp_file.cc',
  'fs/text_file.cc',
  'fs/whole_file.cc',
  'sys/bus_guard.cc',
  'sys/resources.cc',
  'sys/thread_call.cc',
  'health.cc',
  'text/shown.cc',
  'text/hidden_passwords.cc',
  include_directories : root_inc,
  dependencies : [
    boost_dep, fmt_dep, json_dep, precompiled_dep, resolv_dep, text_deps, threads_dep,
  ],
)

# The release and the commit. If the command fails, as it does without git, meson takes the release.
project_version_cc = vcs_tag(
  input : 'project_version.cc.in',
  output : 'project_version.cc',
  command : [
    'sh', '-c',
    'commit=$(git --git-dir="$0/.git" rev-parse --short=7 HEAD 2>/dev/null) && echo "$1+$commit"',
    meson.project_source_root(), meson.project_version(),
  ],
)
project_version_lib = static_library(
  'project_version', project_version_cc,
  include_directories : root_inc,
  override_options : ['unity=off'],
)

common_dep = declare_dependency(
  link_with : [common_lib, project_version_lib],
  include_directories : root_inc,
  dependencies : [boost_dep, json_dep, precompiled_dep, resolv_dep, text_deps, threads_dep],
)

heap_args = jemalloc_dep.found() ? ['-DQUORATE_JEMALLOC'] : []
if jemalloc_dep.found() and cpp.has_function('__aligned_alloc', dependencies : jemalloc_dep)
  heap_args += '-DQUORATE_JEMALLOC_RENAMES_ALIGNED_ALLOC'
endif
heap_lib = static_library(
  'heap', 'sys/heap.cc',
  include_directories : root_inc,
  cpp_args : heap_args,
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
  'asio', 'sys/asio_library.cc',
  dependencies : [boost_dep, openssl_dep, threads_dep],
  cpp_args : ['-w'],
  override_options : ['warning_level=0', 'werror=false'],
)
asio_dep = declare_dependency(
  link_with : asio_lib,
  dependencies : [boost_dep, openssl_dep, threads_dep],
)

# Beast's own code, once for every program.
beast_lib = static_library(
  'beast', 'sys/beast_library.cc',
  dependencies : [asio_dep],
  cpp_args : ['-w'],
  override_options : ['warning_level=0', 'werror=false'],
)
beast_dep = declare_dependency(link_with : beast_lib, dependencies : [asio_dep])

event_loop_lib = static_library(
  'event_loop', 'sys/blocking_call.cc', 'sys/event_loop.cc',
  include_directories : root_inc,
  dependencies : [common_dep, asio_dep],
)
event_loop_dep = declare_dependency(
  link_with : event_loop_lib,
  dependencies : [common_dep, asio_dep],
)

subdir('boltfile')
subdir('cli')
subdir('tls')
subdir('dial')
subdir('grpc')
subdir('http')
subdir('pack')
subdir('s3')
subdir('json')
subdir('kube')
subdir('client')
subdir('findings')
