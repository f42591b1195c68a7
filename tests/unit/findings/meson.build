test(
  'findings',
  executable(
    'findings_test',
    'quota_advice_test.cc',
    dependencies : [test_dep, findings_dep],
  ),
  suite : 'quick',
)
