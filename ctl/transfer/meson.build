# `export` and `import`: keys as files of text.
ctl_transfer_lib = static_library(
  'ctl_transfer',
  'batch_writer.cc',
  'duplicates.cc',
  'entry.cc',
  'entry_builder.cc',
  'entry_writer.cc',
  'export_command.cc',
  'export_file.cc',
  'flattener.cc',
  'format.cc',
  'import_command.cc',
  'json_reader.cc',
  'records.cc',
  'spool.cc',
  'text_source.cc',
  'unpacked_file.cc',
  'yaml_reader.cc',
  'yaml_scalar.cc',
  include_directories : root_inc,
  dependencies : [ctl_v3_dep, fmt_dep, json_dep, libyaml_dep, pack_dep],
)
ctl_transfer_dep = declare_dependency(
  link_with : ctl_transfer_lib,
  dependencies : [ctl_v3_dep, libyaml_dep, pack_dep],
)
