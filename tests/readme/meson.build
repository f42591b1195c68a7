# Runs the commands of README.md, and those of the pages under docs/.
page_args = [
  '-B', files('readme_test.py'),
  '--source', meson.project_source_root(),
  '--build', meson.project_build_root(),
  '--program', quorate,
  '--program', quoratectl,
  '--program', wal_dump,
]
test('readme', python, args : [page_args, 'README.md'], timeout : 120, suite : 'release')
test(
  'manual',
  python,
  args : page_args,
  depends : [kill_test, sim_test, watch_test],  # named on these pages
  timeout : 300,
  suite : 'release',
  kwargs : schedule.get('manual', {}),
)
