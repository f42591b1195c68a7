# Commands that look at keys and their history, and put old values back.
ctl_browse_lib = static_library(
  'ctl_browse',
  'backup/backup_changes.cc',
  'backup/backup_source.cc',
  'backup/backup_state.cc',
  'browse_command.cc',
  'diff_command.cc',
  'diff_printer.cc',
  'draft.cc',
  'edit_command.cc',
  'history_command.cc',
  'list_commands.cc',
  'log_command.cc',
  'source_flags.cc',
  'tree_drawing.cc',
  'undo_command.cc',
  'undo_line.cc',
  'update.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [ctl_writes_dep, fmt_dep],
)
ctl_browse_dep = declare_dependency(
  link_with : ctl_browse_lib,
  dependencies : ctl_writes_dep,
)
