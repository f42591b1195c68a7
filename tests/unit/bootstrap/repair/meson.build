# The rule that says when the others' hashes call for a repair.
hash_rule = files('../../../../server/replica/corrupt/hash_tally.cc')
repair_cases = static_library(
  'repair_cases', 'set_aside_test.cc', 'assessment_test.cc',
  dependencies : [test_dep, bootstrap_rules_dep, fake_disk_dep],
)
test(
  'repair_rules',
  executable(
    'repair_rules_test', repair_rules, hash_rule,
    link_whole : repair_cases,
    dependencies : [test_dep, bootstrap_rules_dep, fake_disk_dep],
  ),
  suite : 'quick',
  timeout : 120,
)

# The same tests, on a copy of the rules in which a variable switches on one of many faults.
repair_faults = [python, '-B', files('faults.py')]
faulty_rules = custom_target(
  input : repair_rules + hash_rule,
  output : 'faulty_rules.cc',
  command : repair_faults + ['plant', '@OUTPUT@', '@INPUT@'],
)
test(
  'repair_faults',
  repair_faults[0],
  args : ['-B', files('faults.py'), 'find', executable(
    'repair_faults_test', faulty_rules,
    link_whole : repair_cases,
    dependencies : [test_dep, bootstrap_rules_dep, fake_disk_dep],
  )],
  suite : 'slow',
  timeout : 300,
)
