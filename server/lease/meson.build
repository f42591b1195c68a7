# Leases, their keys and their expiry. Pure.
lease_lib = static_library(
  'lease',
  'attached_keys.cc',
  'lease_table.cc',
  'key_blocks.cc',
  'lessor.cc',
  'record.cc',
  'expiry_tracker.cc',
  'timer_wheel.cc',
  include_directories : root_inc,
  dependencies : [mvcc_dep],
)
lease_dep = declare_dependency(link_with : lease_lib, dependencies : [mvcc_dep])
