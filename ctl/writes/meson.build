# Plans the writes of a command, and sends them in batches.
ctl_writes_lib = static_library(
  'ctl_writes',
  'plan.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [ctl_browse_read_dep, fmt_dep],
)
ctl_writes_dep = declare_dependency(
  link_with : ctl_writes_lib,
  dependencies : [ctl_browse_read_dep],
)
