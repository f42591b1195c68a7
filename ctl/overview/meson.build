# The commands that show how a cluster is doing: status, top and du.
ctl_overview_lib = static_library(
  'ctl_overview',
  'du_command.cc',
  'gather.cc',
  'json.cc',
  'links.cc',
  'load.cc',
  'metrics_page.cc',
  'output.cc',
  'report.cc',
  'screen.cc',
  'space.cc',
  'status_command.cc',
  'status_text.cc',
  'top/top_command.cc',
  'top/top_text.cc',
  'visit.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [ctl_browse_dep, findings_dep, fmt_dep, openssl_dep],
)
ctl_overview_dep = declare_dependency(link_with : ctl_overview_lib, dependencies : ctl_browse_dep)
