# Flags, ETCD_* variables and configuration files -> one checked Config.
config_lib = static_library(
  'config',
  'flags/assign.cc',
  'load/check.cc',
  'load/check_logging.cc',
  'load/check_start.cc',
  'flags/derive.cc',
  'load/doubts.cc',
  'flags/changed_settings.cc',
  'flags/environment.cc',
  'feature_gates.cc',
  'flags/file.cc',
  'flags/flag_set.cc',
  'flags/flags.cc',
  'flags/help.cc',
  'flags/gateway_command.cc',
  'initial_cluster.cc',
  'flags/join_settings.cc',
  'load/ignored_protection.cc',
  'load/load.cc',
  'machine.cc',
  'password_file.cc',
  'flags/nearest.cc',
  'flags/no_effect.cc',
  'flags/secrets.cc',
  'srv_records.cc',
  'start_lines.cc',
  'flags/whole_number.cc',
  'budgets.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [cli_dep, fmt_dep, membership_dep, pack_dep, s3_dep, yaml_dep],
)
config_dep = declare_dependency(
  link_with : config_lib,
  dependencies : [cli_dep, membership_dep, pack_dep, s3_dep, yaml_dep],
)

print_server_manual = executable(
  'print-server-manual', 'load/print_manual.cc',
  include_directories : root_inc,
  dependencies : config_dep,
)
