# The pure part, which the simulations link: which cluster is a machine's own, and the protocols of
# --bootstrap-expect and --join.
bootstrap_rules_lib = static_library(
  'bootstrap_rules',
  'decision/decision.cc',
  'decision/facts.cc',
  'decision/groups.cc',
  'decision/reasons.cc',
  'decision/report.cc',
  'decision/rules.cc',
  'founding/bootstrapper.cc',
  'join/joiner.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [membership_dep],
)
bootstrap_rules_dep = declare_dependency(
  link_with : bootstrap_rules_lib,
  dependencies : [membership_dep],
)

# The tests of --auto-repair plant faults in a copy of these.
repair_rules = files('repair/assessment.cc', 'repair/set_aside.cc')
bootstrap_deps = [
  bootstrap_rules_dep, cluster_client_dep, config_dep, datadir_dep, http_dep, http_server_dep,
  message_json_dep, peer_dep, proto_dep, wal_dep,
]
bootstrap_lib = static_library(
  'bootstrap',
  'discovery/discover.cc',
  'discovery/registry.cc',
  'discovery/ticket.cc',
  'discovery/v2_service.cc',
  'discovery/v3_service.cc',
  'discovery/web_client.cc',
  'founding/promise_file.cc',
  'join/cluster_client.cc',
  'join/join.cc',
  'probe/prober.cc',
  'probe/routes.cc',
  'probe/scale_check.cc',
  'probe/wire.cc',
  'repair/facts.cc',
  'repair/repair.cc',
  repair_rules,
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : bootstrap_deps,
)
bootstrap_dep = declare_dependency(link_with : bootstrap_lib, dependencies : bootstrap_deps)
