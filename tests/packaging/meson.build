# `meson install` into an empty directory.
test(
  'install',
  find_program('/usr/bin/python3'),
  args : [
    '-B', files('install_test.py'), '--build', meson.project_build_root(), '--prefix', prefix,
  ],
  depends : installed,
  timeout : 120,
  suite : 'release',
)

test(
  'image_swap',
  process_python,
  args : ['-B', files('image_swap_test.py'), '--server', quorate] + with_ctl,
  env : process_env,
  timeout : 300,
)

test(
  'chart',
  find_program('/usr/bin/python3'),
  args : ['-B', files('chart_test.py'), '--server', quorate],
  timeout : 120,
)
test(
  'chart-upgrade',
  find_program('/usr/bin/python3'),
  args : ['-B', files('chart_upgrade_test.py')],
  timeout : 120,
)

# Installs the package in a separate Debian system.
test(
  'debian',
  find_program('/usr/bin/python3'),
  args : ['-B', files('debian_test.py'), '--source', meson.project_source_root()],
  suite : 'on-demand',
  timeout : 1800,
)

test(
  'alerts',
  process_python,
  args : ['-B', files('alerts_test.py'), '--server', quorate],
  env : process_env,
  timeout : 120,
)
test(
  'alerts_fire',
  process_python,
  args : ['-B', files('alerts_fire_test.py'), '--server', quorate] + with_ctl,
  env : process_env,
  suite : 'on-demand',
  timeout : 1800,
)
