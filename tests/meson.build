# unit/ mirrors the tree: server/wal/format.cc is tested by tests/unit/wal/format_test.cc.
doctest_main = static_library('doctest_main', 'doctest_main.cc', dependencies : doctest_dep)
test_dep = declare_dependency(
  link_with : doctest_main,
  compile_args : '-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS',
  include_directories : root_inc,
  dependencies : [doctest_dep, precompiled_test_dep],
)

# Every test names its tier as a suite:
#   quick      runs before each commit, and needs only Debian's packages
#   slow       runs in CI, and with scripts/test --all
#   on-demand  repeats other tests, or takes long and seldom fails
# The suite "release" measures memory or names the release build, so sanitized runs leave it out.
foreach name, left_out : {'quick' : ['slow', 'on-demand'], 'all' : ['on-demand']}
  add_test_setup(
    name,
    exclude_suites : left_out + (is_sanitized ? ['release'] : []),
    env : {'PYTHONPATH' : meson.current_source_dir()},  # for tests/support
    timeout_multiplier : 4,
    is_default : name == 'quick',
  )
endforeach
python = find_program('/usr/bin/python3')

# The order in which the tests start; those not named here follow. A test reads its entry with
# `kwargs : schedule.get(NAME, {})`.
# This one measures times, so it runs alone.
measuring_tests = ['soak']
# These keep a CPU busy. They run together, so that they slow down few tests with servers.
computing_tests = [
  'explorer_learner', 'sim_1', 'sim_2', 'sim_3', 'sim_4', 'explorer',
  'sim_raft', 'sim_join', 'hostile_fuzz', 'peer_fuzz', 'etcd_files_fuzz', 'wal_fuzz',
  'sim_sqlite', 'boltfile', 'config', 'datadir', 'sim_founding', 'etcd_directory', 'wal', 'mvcc',
  'sim_mistakes', 'sim_space', 'sim_uploads', 'sim_overload',
]
# The longest first, so that no long test runs alone at the end.
long_tests = [
  'conformance', 'journey', 'corruption_sweep', 'in_place', 'certificate_rules', 'long_answers',
  'catch_up', 'ui_keys', 'own_cluster', 'backup', 'bucket_repair', 'kill', 'beside', 'ui_login',
  'ctl_status', 'ui_changes', 'containers', 'snapshot_memory', 'manual', 'join', 'ui_many_keys',
  'migration_certificates', 'join_network', 'ui_cluster', 'root_password', 'last_etcd',
  'ctl_replace', 'ui_activity', 'archive', 'restore_point', 'history', 'repair_start',
  'mixed_cluster', 'audit_lines', 'ctl_compare_cluster', 'ctl_compare_kv', 'flipped_bit',
  'ctl_compare_auth', 'bucket_loss', 'bucket_keeping', 'bucket_access', 'read_replica',
  'ctl_browse_past', 'bucket_uploads', 'own_disk',
]
schedule = {}
priority = 1000
foreach name : measuring_tests + computing_tests + long_tests
  schedule += {name : {'priority' : priority, 'is_parallel' : name not in measuring_tests}}
  priority += -1
endforeach

subdir('unit/common')
subdir('support/peers')
subdir('unit/auth')
subdir('unit/boltfile')
subdir('unit/cli')
subdir('unit/dial')
subdir('unit/grpc')
subdir('unit/json')
subdir('unit/kube')
subdir('unit/config')
subdir('unit/membership')
subdir('unit/findings')
subdir('unit/v2store')
subdir('unit/metrics')
subdir('unit/raft')
subdir('unit/mvcc')
subdir('unit/lease')
subdir('unit/watch')
subdir('unit/concurrency')
subdir('unit/inspect')
subdir('unit/replica')
subdir('sim')
subdir('unit/fs')
subdir('unit/wal')
subdir('unit/backend')
subdir('unit/datadir')
subdir('unit/backup')
subdir('unit/bootstrap')
subdir('unit/net')
subdir('unit/http')
subdir('unit/pack')
subdir('unit/s3')
subdir('unit/peer')
subdir('unit/v3')
subdir('unit/v2')
subdir('unit/ctl')
subdir('system/ctl')
subdir('system')
subdir('stress/soak')
subdir('stress/overload')
subdir('stress/age')
subdir('system/ui')
subdir('system/conformance')
subdir('fuzz')
subdir('bench')
subdir('system/clients')
subdir('deployment/packaging')
subdir('deployment/kubernetes')
subdir('stress/power')
subdir('project/readme')
subdir('project/reference')
subdir('project/scripts')
