# Reads keys and their history, page by page.
ctl_browse_read_lib = static_library(
  'ctl_browse_read',
  'changed_keys.cc',
  'comparison.cc',
  'cursor.cc',
  'history.cc',
  'past_watch.cc',
  'source.cc',
  'spool.cc',
  'store.cc',
  'walk.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [ctl_browse_text_dep, ctl_offline_dep, fmt_dep],
)
ctl_browse_read_dep = declare_dependency(
  link_with : ctl_browse_read_lib,
  dependencies : [ctl_browse_text_dep, ctl_offline_dep],
)
