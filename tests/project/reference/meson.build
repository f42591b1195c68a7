print_metrics = executable('print-metrics', 'print_metrics.cc', dependencies : metrics_dep)

test(
  'reference',
  python,
  args : [
    '-B', files('reference_test.py'),
    '--server', quorate,
    '--ctl', quoratectl,
    '--server-manual', print_server_manual,
    '--ctl-manual', print_ctl_manual,
    '--metrics', print_metrics,
  ],
  timeout : 120,
  suite : 'quick',
)
