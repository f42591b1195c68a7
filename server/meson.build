# One folder, one library. Arrows go one way: main -> edges -> replica -> pure parts -> common.
subdir('membership')
subdir('config')
subdir('raft')
subdir('metrics')
subdir('mvcc')
subdir('lease')
subdir('watch')
subdir('concurrency')
subdir('inspect')
subdir('v2store')
subdir('auth')
subdir('replica')
subdir('audit')
subdir('wal')
subdir('backend')
subdir('datadir')
subdir('backup')
subdir('net')
subdir('http')
subdir('peer')
subdir('bootstrap')
subdir('ui')
subdir('v3')
subdir('v2')
subdir('tcp_gateway')

quorate = executable(
  'quorate',
  'bootstrap/name_files.cc',
  'bootstrap/presence.cc',
  'bootstrap/start.cc',
  'bootstrap/takeover_check.cc',
  'main.cc',
  'runtime/certificate_files.cc',
  'runtime/kept_backends.cc',
  'runtime/container.cc',
  'runtime/listening.cc',
  'runtime/part_settings.cc',
  'runtime/peers.cc',
  'runtime/tokens.cc',
  'wiring/auditing.cc',
  'wiring/cluster.cc',
  'wiring/corruption_monitor.cc',
  'wiring/frontend.cc',
  'wiring/health_poll.cc',
  'wiring/inspector.cc',
  'wiring/notify.cc',
  'wiring/process.cc',
  'wiring/ready_text.cc',
  'wiring/server.cc',
  'wiring/snapshots.cc',
  'wiring/state_log.cc',
  'wiring/storage.cc',
  'wiring/tasks/archive_gate.cc',
  'wiring/tasks/archiver.cc',
  'wiring/tasks/backups.cc',
  'wiring/tasks/cluster_version_monitor.cc',
  'wiring/tasks/cluster_watch.cc',
  'wiring/tasks/credential_monitor.cc',
  'wiring/tasks/disk_monitor.cc',
  'wiring/tasks/index_saver.cc',
  'wiring/tasks/leader_step_down.cc',
  'wiring/tasks/root_setup.cc',
  'wiring/tasks/sampler.cc',
  'wiring/tasks/uploader.cc',
  'wiring/watchdog.cc',
  coverage_sources,
  include_directories : root_inc,
  cpp_args : warm_args,
  dependencies : [
    v3_dep, auth_dep, backup_dep, config_dep, datadir_dep, heap_dep, membership_dep,
    metrics_dep, net_dep, peer_dep, replica_dep, backend_dep, ui_dep, v2_dep, wal_dep,
    bootstrap_dep, tcp_gateway_dep,
  ],
  install : true,
)
