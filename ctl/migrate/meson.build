# Commands that move data to another place or format.
ctl_migrate_lib = static_library(
  'ctl_migrate',
  'certificates.cc',
  'findings.cc',
  'guide_commands.cc',
  'probe.cc',
  'to_etcd.cc',
  'v2_keys.cc',
  'v2_to_v3.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [ctl_transfer_dep, ctl_v2_dep, ctl_v3_dep, datadir_dep, fmt_dep],
)
ctl_migrate_dep = declare_dependency(
  link_with : ctl_migrate_lib,
  dependencies : [ctl_transfer_dep, ctl_v2_dep, ctl_v3_dep],
)
