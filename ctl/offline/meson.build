# Commands on files, without a server.
ctl_offline_lib = static_library(
  'ctl_offline',
  'backup_listing.cc',
  'backup_prefix.cc',
  'bucket_backups.cc',
  'bucket_download.cc',
  'bucket_segments.cc',
  'defrag_command.cc',
  'error_log.cc',
  'hash_command.cc',
  'migrate_command.cc',
  'past_keys.cc',
  'snapshot_keys.cc',
  'snapshot_look_commands.cc',
  'snapshot_restore_command.cc',
  'snapshot_source.cc',
  'snapshot_status.cc',
  'snapshot_status_command.cc',
  'unpack.cc',
  'wanted_state.cc',
  cpp_args : warm_args,
  include_directories : root_inc,
  dependencies : [backup_dep, boltfile_dep, ctl_v3_dep, datadir_dep, fmt_dep],
)
ctl_offline_dep = declare_dependency(
  link_with : ctl_offline_lib,
  dependencies : [backup_dep, boltfile_dep, ctl_v3_dep, datadir_dep],
)
