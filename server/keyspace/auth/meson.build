# Users and roles of the v2 API. Pure.
keyspace_auth_lib = static_library(
  'keyspace_auth',
  'access.cc',
  'administration.cc',
  'guests.cc',
  'records.cc',
  include_directories : root_inc,
  dependencies : [common_dep, json_dep, keyspace_dep, message_json_dep],
)
keyspace_auth_dep = declare_dependency(
  link_with : keyspace_auth_lib,
  dependencies : keyspace_dep,
)
