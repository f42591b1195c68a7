test(
  'json',
  executable(
    'json_test',
    'base64_test.cc',
    'gateway_error_test.cc',
    'json_stream_test.cc',
    'mutation_test.cc',
    'parse_json_test.cc',
    'print_json_test.cc',
    'scanner_test.cc',
    'writer_reader_test.cc',
    dependencies : [test_dep, message_json_dep, proto_dep],
  ),
  suite : 'quick',
)
