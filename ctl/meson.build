# The command line. It uses common/ and proto/; commands that work on files also use server/.
subdir('shell')
subdir('contexts')
subdir('v2')
subdir('v3')
subdir('offline')
subdir('browse')
subdir('keys')
subdir('transfer')
subdir('migrate')
subdir('overview')
subdir('completion')

ctl_command_deps = [
  ctl_browse_dep,
  ctl_completion_dep,
  ctl_contexts_dep,
  ctl_keys_dep,
  ctl_migrate_dep,
  ctl_offline_dep,
  ctl_overview_dep,
  ctl_transfer_dep,
  ctl_v2_dep,
  ctl_v3_dep,
]

ctl_lib = static_library(
  'ctl',
  'program.cc',
  'tree.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : ctl_command_deps,
)
ctl_dep = declare_dependency(
  link_with : ctl_lib,
  dependencies : ctl_command_deps,
)

# Loading protobuf as a shared library takes a sixth of a short command's time. A package keeps the
# shared library, for the distribution's security updates. Later archives need other libraries.
ctl_link_args = []
if saves_compile_time and protobuf_dep.version().version_compare('<3.22')
  protobuf_archive = protobuf_dep.get_variable('libdir', default_value : '') / 'libprotobuf.a'
  ctl_link_args = import('fs').is_file(protobuf_archive) ? [protobuf_archive] : []
endif

quoratectl = executable(
  'quoratectl', 'main.cc',
  include_directories : root_inc,
  link_args : ctl_link_args,
  dependencies : [ctl_dep, message_dep],
  install : true,
)

print_ctl_manual = executable(
  'print-ctl-manual', 'print_manual.cc',
  include_directories : root_inc,
  dependencies : [ctl_dep, message_dep],
)
