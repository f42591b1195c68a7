# Locks and elections as queues of keys: the order of the contenders, and their next actions. Pure.
concurrency_lib = static_library(
  'concurrency',
  'contender.cc',
  'observer.cc',
  'queue.cc',
  'queue_scan.cc',
  include_directories : root_inc,
  dependencies : [mvcc_dep],
)
concurrency_dep = declare_dependency(link_with : concurrency_lib, dependencies : [mvcc_dep])
