test(
  'pack', executable('pack_test', 'unpacker_test.cc', dependencies : [test_dep, pack_dep]),
  suite : 'quick',
)
