# The arithmetic, tables and chart of scripts/bench.
test('bench_figures', python, args : ['-B', files('figures_test.py')], suite : 'slow')
test(
  'bench_breadth', python,
  args : ['-B', files('breadth_test.py'), '--server', quorate, '--ctl', quoratectl],
  suite : ['slow', 'release'],
  timeout : 300,
)

# Programs that measure; not part of the test run. See each file's first line.
executable(
  'auth_bench', 'auth_bench.cc',
  dependencies : auth_world_dep,
  include_directories : root_inc,
  build_by_default : false,
)
executable(
  'json_bench', 'json_bench.cc',
  dependencies : [message_json_dep, proto_dep],
  include_directories : root_inc,
  build_by_default : false,
)
executable(
  'key_index_bench', 'key_index_bench.cc',
  dependencies : mvcc_dep,
  include_directories : root_inc,
  build_by_default : false,
)
executable(
  'keyspace_bench', 'keyspace_bench.cc',
  dependencies : [heap_dep, http_client_dep, v2store_dep, peers_dep],
  include_directories : root_inc,
  build_by_default : false,
)
executable(
  'lease_bench', 'lease_bench.cc',
  dependencies : lease_dep,
  include_directories : root_inc,
  build_by_default : false,
)
subdir('load')
# Measurements: built with the tests, run by hand.
executable('wal_bench', 'wal_bench.cc', include_directories : root_inc, dependencies : [wal_dep])
executable(
  'watch_bench', 'watch_bench.cc',
  dependencies : watch_dep,
  include_directories : root_inc,
  build_by_default : false,
)
