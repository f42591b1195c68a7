# `export` and `import`: keys as files of text.
ctl_transfer_lib = static_library(
  'ctl_transfer',
  'batch_writer.cc',
  'duplicates.cc',
  'read/entry.cc',
  'entry_builder.cc',
  'entry_writer.cc',
  'export_command.cc',
  'export_file.cc',
  'flattener.cc',
  'format.cc',
  'import_command.cc',
  'read/json_reader.cc',
  'problems.cc',
  'records.cc',
  'read/settings_reader.cc',
  'spool.cc',
  'read/text_source.cc',
  'read/unpacked_file.cc',
  'read/yaml_reader.cc',
  'yaml_scalar.cc',
  include_directories : root_inc,
  dependencies : [ctl_v3_dep, fmt_dep, json_dep, libyaml_dep, pack_dep],
)
ctl_transfer_dep = declare_dependency(
  link_with : ctl_transfer_lib,
  dependencies : [ctl_v3_dep, libyaml_dep, pack_dep],
)
