# The arithmetic, tables and chart of scripts/bench.
test('bench_figures', python, args : ['-B', files('figures_test.py')], suite : 'slow')
test(
  'bench_breadth', python,
  args : ['-B', files('breadth_test.py'), '--server', quorate, '--ctl', quoratectl],
  suite : ['slow', 'release'],
  timeout : 300,
)

subdir('load')
