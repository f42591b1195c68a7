# `meson install` into an empty directory.
test(
  'install',
  python,
  args : [
    '-B', files('install_test.py'), '--build', meson.project_build_root(), '--prefix', prefix,
  ],
  depends : installed,
  timeout : 120,
  suite : ['slow', 'release'],
)

test(
  'image_swap',
  python,
  args : ['-B', files('image_swap_test.py'), '--server', quorate] + with_ctl,
  suite : 'slow',
  timeout : 300,
)
test(
  'compat_tools',
  python,
  args : ['-B', files('compat_tools_test.py'), '--server', quorate] + with_ctl,
  timeout : 300,
  suite : ['slow', 'release'],
)

test(
  'chart',
  python,
  args : ['-B', files('chart_test.py'), '--server', quorate],
  suite : 'slow',
  timeout : 120,
)
test(
  'chart-upgrade',
  python,
  args : ['-B', files('chart_upgrade_test.py')],
  suite : 'slow',
  timeout : 120,
)

# Installs the package in a separate Debian system.
test(
  'debian',
  python,
  args : ['-B', files('debian_test.py'), '--source', meson.project_source_root()],
  suite : 'on-demand',
  timeout : 1800,
)

# The image and the compose file under podman and Docker, in a virtual machine.
test(
  'engines',
  python,
  args : ['-B', files('engines_test.py')],
  suite : 'on-demand',
  is_parallel : false,
  timeout : 1800,
)

test(
  'alerts',
  python,
  args : ['-B', files('alerts_test.py'), '--server', quorate],
  suite : 'slow',
  timeout : 120,
)
test(
  'alerts_fire',
  python,
  args : ['-B', files('alerts_fire_test.py'), '--server', quorate] + with_ctl,
  suite : 'on-demand',
  timeout : 1800,
)
