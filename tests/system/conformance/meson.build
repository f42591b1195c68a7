# Compares Quorate with a real etcd. Skipped without etcd (QUORATE_PEERS) or the Python packages.
test(
  'conformance',
  python,
  args : [
    '-B', files('run.py'),
    '--quorate', quorate,
    '--generated', meson.current_build_dir() / 'generated',
  ],
  suite : 'quick',
  timeout : 600,
  kwargs : schedule.get('conformance', {}),
)
