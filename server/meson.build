# One folder, one library. Arrows go one way: main -> edges -> replica -> pure parts -> common.
subdir('membership')
subdir('config')
subdir('raft')
subdir('metrics')
subdir('mvcc')
subdir('lease')
subdir('watch')
subdir('concurrency')
subdir('keyspace')
subdir('auth')
subdir('replica')
subdir('wal')
subdir('store')
subdir('data')
subdir('backup')
subdir('net')
subdir('http')
subdir('peer')
subdir('api')
subdir('v2')

quorate = executable(
  'quorate',
  'archiver.cc',
  'auto_compactor.cc',
  'backups.cc',
  'first_start.cc',
  'hand_over.cc',
  'listening.cc',
  'main.cc',
  'notify.cc',
  'part_settings.cc',
  'peers.cc',
  'process.cc',
  'sampler.cc',
  'server.cc',
  'serving.cc',
  'snapshots.cc',
  'state_log.cc',
  'tokens.cc',
  'version_keeper.cc',
  include_directories : root_inc,
  dependencies : [
    api_dep, auth_dep, backup_dep, config_dep, data_dep, heap_dep, json_dep, membership_dep,
    metrics_dep, net_dep, peer_dep, replica_dep, store_dep, v2_dep, wal_dep,
  ],
  install : true,
)
