test(
  'cli',
  executable('cli_test', 'command_test.cc', 'man_page_test.cc', dependencies : [test_dep, cli_dep]),
  suite : 'quick',
)
