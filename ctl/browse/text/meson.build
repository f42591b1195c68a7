# Keys, values and differences as text.
ctl_browse_text_lib = static_library(
  'ctl_browse_text',
  'edited_value.cc',
  'line_diff.cc',
  'shown.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [ctl_v3_dep, fmt_dep],
)
ctl_browse_text_dep = declare_dependency(
  link_with : ctl_browse_text_lib,
  dependencies : [ctl_v3_dep],
)
