# Each target is one function over bytes (targets.h). The tests give it its seeds, random changes of
# them, and earlier findings. scripts/fuzz links it with libFuzzer.

# Each of these has NAME_fuzz.cc, and a test program of its own.
fuzz_targets = {
  'bucket' : {
    'deps' : [backup_dep, fake_disk_dep],
    'sources' : ['seeds/bucket.cc', '../unit/boltfile/images.cc'],
  },
  'etcd_files' : {
    'deps' : [boltfile_dep, datadir_dep, fake_disk_dep],
    'sources' : ['seeds/etcd_files.cc', '../unit/boltfile/images.cc'],
  },
  'hostile' : {
    'deps' : [v3_dep, grpc_wire_dep, message_dep, message_json_dep, pack_dep, proto_dep, v2_dep],
    'sources' : ['hostile_input.cc', 'lone_member.cc', 'message_fuzz.cc', 'server_fuzz.cc'],
    'tests' : ['overload_test.cc'],
  },
  'peer' : {
    'deps' : [datadir_dep, http_server_dep, peer_dep, proto_dep, replica_dep, backend_dep],
    'sources' : [
      'cluster_member.cc', 'hostile_input.cc', 'peer_snapshot_fuzz.cc', 'peer_port_fuzz.cc',
      'peer_response_fuzz.cc', 'random_messages.cc', '../unit/backend/sample_rows.cc',
      # The rest of their library needs most of the server.
      '../../server/bootstrap/decision/report.cc', '../../server/bootstrap/probe/wire.cc',
    ],
  },
  'wal' : {
    'deps' : [fake_disk_dep, wal_dump_dep],
    'sources' : ['seeds/wal.cc', '../unit/wal/workload.cc'],
  },
}
# Each of these has parsers/NAME.cc. They share one test program, which compiles faster.
parser_targets = {
  'config' : [config_dep],
  'import' : [ctl_transfer_dep],
  'jwt' : [auth_dep, message_dep],
  'kube' : [kube_dep, libyaml_dep],
  'protobuf' : [
    lease_dep, message_dep, proto_dep,
    # The rest of its library needs most of the server.
    declare_dependency(sources : files('../../server/peer/wire/message_codec.cc')),
  ],
  'saved_index' : [
    backend_dep, datadir_dep, event_loop_dep, fake_disk_dep,
    declare_dependency(sources : files('../unit/backend/sample_rows.cc')),
  ],
  'sqlite_pages' : [declare_dependency(link_with : mapped_lib), mvcc_dep, sqlite_dep],
  'times' : [common_dep],
  'txn' : [
    ctl_v3_dep,
    declare_dependency(sources : files(
      'parsers/responses.cc', '../../ctl/overview/metrics_page.cc',
      '../../ctl/v2/key_response_reader.cc', '../../ctl/v2/node.cc',
    )),
  ],
  'x509' : [
    peers_dep, tls_dep,
    declare_dependency(compile_args : '-DPROJECT_ROOT="@0@"'.format(meson.project_source_root())),
  ],
}

fuzzers = {}
fuzz_tests = {}
foreach name, target : fuzz_targets
  sources = [name + '_fuzz.cc', target['sources']]
  fuzzers += {name : [sources, target['deps']]}
  sources += [name + '_fuzz_test.cc', target.get('tests', [])]
  fuzz_tests += {name + '_fuzz' : [sources, target['deps']]}
endforeach
parser_sources = ['hostile_input.cc']
parser_deps = []
foreach name, deps : parser_targets
  fuzzers += {name : ['parsers' / name + '.cc', deps]}
  parser_sources += fuzzers[name][0]
  parser_deps += deps
endforeach
fuzz_tests += {'parsers_fuzz' : [[parser_sources, 'parsers/parsers_fuzz_test.cc'], parser_deps]}

foreach name, parts : fuzz_tests
  test(
    name,
    executable(name + '_test', parts[0], dependencies : [test_dep, parts[1]]),
    suite : 'slow',
    timeout : 300,
    kwargs : schedule.get(name, {}),
  )
endforeach
if '-fsanitize=fuzzer-no-link' in get_option('cpp_args')
  foreach name, parts : fuzzers
    executable(
      name + '_fuzzer', 'libfuzzer.cc', parts[0],
      dependencies : parts[1],
      cpp_args : '-DQUORATE_FUZZ_TARGET=@0@_target'.format(name),
      link_args : '-fsanitize=fuzzer',
    )
  endforeach
endif
