# The rules of `quoratectl status`, which the server also evaluates for its console. Pure.
findings_lib = static_library(
  'findings',
  'diagnosis.cc',
  'member_advice.cc',
  'overview_facts.cc',
  'redundancy.cc',
  'setup_findings.cc',
  'space_advice.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [common_dep, fmt_dep, proto_dep],
)
findings_dep = declare_dependency(link_with : findings_lib, dependencies : [common_dep, proto_dep])
