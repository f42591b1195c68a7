# The console: its files over HTTP, and the page in Chromium.
foreach name : ['serving']
  test(
    'ui_' + name,
    process_python,
    args : ['-B', files(name + '_test.py'), '--server', quorate],
    env : process_env,
    suite : 'ui',
    timeout : 180,
  )
endforeach
