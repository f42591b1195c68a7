# --join: a machine without data enters a running cluster.
join_lib = static_library(
  'join',
  'join.cc',
  include_directories : root_inc,
  dependencies : [config_dep, datadir_dep],
)
join_dep = declare_dependency(link_with : join_lib, dependencies : [config_dep, datadir_dep])
