# Each fuzzer is one function over bytes; a test beside it runs generated inputs. With clang the
# fuzzers themselves are built too:
#   CXX=clang++-16 CXXFLAGS=-fsanitize=fuzzer-no-link \
#     meson setup build/fuzz -Db_sanitize=address -Db_lundef=false
#   ninja -C build/fuzz tests/fuzz/wal_fuzz && build/fuzz/tests/fuzz/wal_fuzz -max_len=65536
fuzz_deps = [fake_disk_dep, wal_dump_dep]
test(
  'wal_fuzz',
  executable(
    'wal_fuzz_test',
    'wal_fuzz.cc',
    'wal_fuzz_test.cc',
    '../wal/workload.cc',
    dependencies : [test_dep, fuzz_deps],
  ),
  timeout : 300,
  kwargs : schedule.get('wal_fuzz', {}),
)
hostile_sources = ['hostile_input.cc', 'lone_member.cc', 'message_fuzz.cc', 'server_fuzz.cc']
hostile_deps = [v3_dep, grpc_wire_dep, message_dep, message_json_dep, proto_dep, v2_dep]
test(
  'hostile_fuzz',
  executable(
    'hostile_fuzz_test',
    'hostile_fuzz_test.cc',
    'overload_test.cc',
    hostile_sources,
    dependencies : [test_dep, hostile_deps],
  ),
  timeout : 300,
  kwargs : schedule.get('hostile_fuzz', {}),
)
peer_fuzz_sources = [
  'cluster_member.cc',
  'hostile_input.cc',
  'peer_snapshot_fuzz.cc',
  'peer_port_fuzz.cc',
  'peer_response_fuzz.cc',
  'random_messages.cc',
  '../backend/sample_rows.cc',
]
peer_fuzz_deps = [datadir_dep, http_server_dep, peer_dep, proto_dep, replica_dep, backend_dep]
test(
  'peer_fuzz',
  executable(
    'peer_fuzz_test',
    'peer_fuzz_test.cc',
    peer_fuzz_sources,
    dependencies : [test_dep, peer_fuzz_deps],
  ),
  timeout : 300,
  kwargs : schedule.get('peer_fuzz', {}),
)
test(
  'etcd_files_fuzz',
  executable(
    'etcd_files_fuzz_test',
    'etcd_files_fuzz.cc',
    'etcd_files_fuzz_test.cc',
    dependencies : [test_dep, datadir_dep, fake_disk_dep],
  ),
  timeout : 300,
  kwargs : schedule.get('etcd_files_fuzz', {}),
)
test(
  'bucket_fuzz',
  executable(
    'bucket_fuzz_test',
    'bucket_fuzz.cc',
    'bucket_fuzz_test.cc',
    dependencies : [test_dep, pack_dep, s3_dep],
  ),
  timeout : 300,
)
if cpp.get_id() == 'clang'
  executable(
    'bucket_fuzz', 'bucket_fuzz.cc',
    include_directories : root_inc,
    dependencies : [pack_dep, s3_dep],
    cpp_args : ['-fsanitize=fuzzer'],
    link_args : ['-fsanitize=fuzzer'],
  )
  executable(
    'etcd_files_fuzz', 'etcd_files_fuzz.cc',
    include_directories : root_inc,
    dependencies : [datadir_dep, fake_disk_dep],
    cpp_args : ['-fsanitize=fuzzer'],
    link_args : ['-fsanitize=fuzzer'],
  )
  executable(
    'peer_fuzz', 'peer_fuzz.cc', peer_fuzz_sources,
    include_directories : root_inc,
    dependencies : peer_fuzz_deps,
    cpp_args : ['-fsanitize=fuzzer'],
    link_args : ['-fsanitize=fuzzer'],
  )
  executable(
    'wal_fuzz', 'wal_fuzz.cc',
    include_directories : root_inc,
    dependencies : fuzz_deps,
    cpp_args : ['-fsanitize=fuzzer'],
    link_args : ['-fsanitize=fuzzer'],
  )
  executable(
    'hostile_fuzz', 'hostile_fuzz.cc', hostile_sources,
    include_directories : root_inc,
    dependencies : hostile_deps,
    cpp_args : ['-fsanitize=fuzzer'],
    link_args : ['-fsanitize=fuzzer'],
  )
endif
