# Everyday use of third-party clients. On demand the same tests run against a real etcd, which
# validates their expectations. Skipped when a client or etcd is not installed.
servers = {'quorate': quorate, 'etcd': 'etcd'}
foreach client : [
  'curl', 'curl_v2', 'etcd3', 'etcd3gw', 'etcdctl', 'etcdctl_v2', 'npm_etcd3', 'python_etcd', 'tls',
  'websocket',
]
  tier = client in ['curl', 'curl_v2', 'etcd3'] ? 'quick' : 'slow'
  foreach name, server : servers
    test(
      client + '_' + name,
      python,
      args : ['-B', files('with_' + client + '.py'), '--server', server],
      suite : name == 'etcd' ? 'on-demand' : [tier, 'clients'],
      timeout : 300,
    )
  endforeach
endforeach
test(
  'by_host_name',
  python,
  args : ['-B', files('by_host_name_test.py'), '--server', quorate],
  suite : ['slow', 'clients'],
  timeout : 300,
)
