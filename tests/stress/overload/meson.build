# This seed has 128 MiB, authentication, and a group on each API. Sanitizers inflate the memory.
overload_args = ['--server', quorate, with_ctl, '--seed=3873', '--clients=2000']
test(
  'overload',
  python,
  args : ['-B', files('run.py'), overload_args],
  suite : ['slow', 'release'],
  timeout : 600,
)
test(
  'overload_in_vm',
  python,
  args : ['-B', files('in_vm.py'), overload_args],
  suite : 'on-demand',
  timeout : 1800,
)
test(
  'sim_overload',
  executable(
    'overload_sim_test',
    'simulation/client.cc',
    'simulation/member.cc',
    'simulation/promises_test.cc',
    dependencies : [test_dep, http_server_dep, net_dep],
  ),
  suite : 'quick',
  timeout : 900,
)
