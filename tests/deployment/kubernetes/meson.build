# Kubernetes' API server and controllers on three members, set up by kubeadm.
test(
  'kubernetes',
  python,
  args : ['-B', files('kubernetes_test.py'), '--source', meson.project_source_root()],
  suite : 'on-demand',
  timeout : 1800,
)

# The recipes of the Helm chart, with real members as its pods.
test(
  'helm',
  python,
  args : [
    '-B', files('helm_test.py'), '--source', meson.project_source_root(),
    '--server', quorate, '--ctl', quoratectl,
  ],
  suite : 'on-demand',
  timeout : 3600,
)

# The image, the chart and the plain StatefulSet on a real kubelet, in a virtual machine.
test(
  'kubelet',
  python,
  args : ['-B', files('kubelet_test.py')],
  suite : 'on-demand',
  is_parallel : false,
  timeout : 3600,
)

# Our decoder and kubectl, for every kind that the API server stores.
test(
  'kube_decoder',
  python,
  args : [
    '-B', files('decoder_test.py'), '--source', meson.project_source_root(),
    '--server', quorate, '--decoder', print_object,
  ],
  suite : 'on-demand',
  timeout : 1800,
)

# Deleted objects and a namespace come back from the archive with `undo`.
test(
  'kube_undelete',
  python,
  args : [
    '-B', files('undelete_test.py'), '--source', meson.project_source_root(),
    '--server', quorate, '--ctl', quoratectl,
  ],
  suite : 'on-demand',
  timeout : 900,
)
