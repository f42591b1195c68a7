# Shows what is in the store: listings, the space by prefix, the busiest names. Pure.
inspect_lib = static_library(
  'inspect',
  'busiest.cc',
  'key_spans.cc',
  'listing.cc',
  'usage_tally.cc',
  'usage_walk.cc',
  include_directories : root_inc,
  dependencies : [common_dep, mvcc_dep],
)
inspect_dep = declare_dependency(link_with : inspect_lib, dependencies : [common_dep, mvcc_dep])
