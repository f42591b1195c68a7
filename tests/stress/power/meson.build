# Power cuts in a virtual machine, under emulation.
foreach name, script : {'power' : 'power_test.py', 'power_missing_sync' : 'missing_sync_test.py'}
  test(
    name,
    python,
    args : ['-B', files(script), '--server', quorate, '--ctl', quoratectl],
    suite : 'on-demand',
    timeout : 3600,
  )
endforeach
