# The client for version 2 of the API.
ctl_v2_lib = static_library(
  'ctl_v2',
  'account_commands.cc',
  'accounts.cc',
  'backup_command.cc',
  'cluster.cc',
  'encoding.cc',
  'exec_words.cc',
  'health_command.cc',
  'help.cc',
  'key_answer_reader.cc',
  'keys.cc',
  'member_commands.cc',
  'members.cc',
  'node.cc',
  'options.cc',
  'program.cc',
  'read_commands.cc',
  'session.cc',
  'watch_commands.cc',
  'write_commands.cc',
  include_directories : root_inc,
  dependencies : [ctl_shell_dep, data_dep, fmt_dep, http_dep, json_dep],
)
ctl_v2_dep = declare_dependency(
  link_with : ctl_v2_lib,
  dependencies : [ctl_shell_dep, data_dep, http_dep],
)
