test(
  'http',
  executable(
    'http_test',
    'response_budget_test.cc',
    'client_test.cc',
    'policy_test.cc',
    'response_parser_test.cc',
    'write_gate_test.cc',
    dependencies : [test_dep, http_dep, http_server_dep, net_dep, peers_dep],
  ),
  suite : 'quick',
)
