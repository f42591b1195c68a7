age_args = ['-B', files('age_test.py'), '--server', quorate, with_ctl]
foreach compaction : ['size', 'client']
  test(
    'age_' + compaction,
    python,
    args : [age_args, '--megabytes=8', '--quotas=25', '--compaction=' + compaction],
    suite : ['slow', 'release'],
    timeout : 600,
  )
endforeach
test('age_full', python, args : age_args, suite : 'on-demand', timeout : 3600)
