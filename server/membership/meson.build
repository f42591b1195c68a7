# The members of the cluster, and their ids. Pure.
membership_lib = static_library(
  'membership',
  'downgrade.cc',
  'ids.cc',
  'initial_cluster.cc',
  'leader_links.cc',
  'member_json.cc',
  'members.cc',
  'reconfiguration.cc',
  'rollout.cc',
  'running_cluster.cc',
  include_directories : root_inc,
  dependencies : [common_dep, fmt_dep, openssl_dep],
)
membership_dep = declare_dependency(link_with : membership_lib, dependencies : [common_dep])
