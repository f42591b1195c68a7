test(
  'boltfile',
  executable(
    'boltfile_test',
    'etcd_test.cc',
    'file_test.cc',
    'file_writer_test.cc',
    'images.cc',
    'meta_test.cc',
    'mutation_test.cc',
    'page_test.cc',
    'trailer_test.cc',
    'tree_shape_test.cc',
    dependencies : [test_dep, boltfile_dep, json_dep, peers_dep],
  ),
  suite : 'quick',
  timeout : 300,
  kwargs : schedule.get('boltfile', {}),
)
