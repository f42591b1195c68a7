# scripts/soak runs the same program for longer. It preloads a library, which sanitizers refuse.
soak_args = ['-B', files('run.py'), '--server', quorate] + with_ctl
test(
  'soak',
  python,
  args : soak_args + ['--minutes', '0.5', '--seed', '11'],
  suite : ['slow', 'release'],
  timeout : 900,
  kwargs : schedule.get('soak', {}),
)
foreach bug : [
  'stale_read', 'stale_v2_read', 'lost_write', 'repeated_write', 'ignored_condition',
  'missed_event', 'repeated_event', 'lock_without_waiting', 'lost_keep_alive', 'different_hash',
  'ready_without_leader', 'healthy_without_quorum', 'age_stays_zero', 'corrupt_backups',
  'lost_audit_lines', 'lasting_partition', 'leaked_connections', 'crash', 'lock_without_key',
  'ready_without_reads', 'healthy_without_member', 'restore_without_v2', 'restore_without_auth',
  'unaudited_deletes', 'steady_growth', 'abort_at_stop', 'refusing_endpoint', 'dropped_renewals',
  'healthy_without_reserve', 'stuck_joiner', 'starved_driver', 'restore_without_wal',
  'lost_directory_archive', 'gap_without_cause', 'stale_comparison',
]
  test(
    'soak_finds_' + bug,
    python,
    args : soak_args + ['--minutes', '2', '--seed', '1', '--plant', bug],
    suite : 'on-demand',
    timeout : 300,
  )
endforeach
test(
  'soak_server_bugs',
  python,
  args : ['-B', files('server_bugs.py')] + with_ctl,
  suite : 'on-demand',
  timeout : 7200,
)
