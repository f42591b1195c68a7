# docs/helm.md in Quorate's sources has the recipes. values.schema.json refuses other names.
# A value that is null or empty has its default, unless a comment says what empty means. A text may
# hold a template that refers to .Release, .Values or .Chart, or includes another one.

# Three members outlive the loss of one, and five the loss of two. Remove a member from the cluster
# before you lower this number. 0 stops all members, and keeps their volumes.
replicaCount: 3

image:
  registry: ""  # goes in front of the repository, in the place of "localhost"
  repository: localhost/quorate
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []  # names of secrets

# A parent chart shares these values with all its parts. They mean the same as in Bitnami's charts.
global:
  imageRegistry: ""  # overrides image.registry
  imagePullSecrets: []  # count beside image.pullSecrets
  storageClass: ""  # overrides persistence.storageClass
  defaultStorageClass: ""  # counts if persistence.storageClass is empty
  compatibility:
    openshift:
      adaptSecurityContext: auto  # OpenShift chooses the user and the groups; or force, or disabled

commonLabels: {}  # of all objects and pods, but not of the selector and the volume claims

# ---- Names. They cannot change in an installed release.

nameOverride: ""
fullnameOverride: ""  # of the StatefulSet and the clients' service; the default is RELEASE-quorate
selectorLabels: {}  # replaces the labels app.kubernetes.io/name and app.kubernetes.io/instance
clusterDomain: cluster.local  # empty: the members' names end with .svc

service:
  type: ClusterIP
  port: 2379  # the pods listen on these three ports too
  peerPort: 2380  # cannot change in an installed release
  metricsPort: 2381  # probes and metrics, without TLS and without a login
  headlessName: ""  # the default is FULLNAME-headless
  annotations: {}
  nodePorts:
    clientPort: ""  # counts with the types NodePort and LoadBalancer
  loadBalancerSourceRanges: []  # counts with the type LoadBalancer
  clientPortNameOverride: ""  # for a service mesh, such as tcp-client
  peerPortNameOverride: ""
  metricsPortNameOverride: ""

# ---- Data

# Kubernetes refuses a change of these values in an installed release.
persistence:
  enabled: true  # false: the data ends with the pod
  storageClass: ""  # empty: the default class; "-": no class
  accessModes: [ReadWriteOnce]
  size: 8Gi
  annotations: {}

autoCompactionMode: periodic  # or revision
autoCompactionRetention: 1h  # a time, or a number of revisions; 0 or empty keeps all history

backup:
  url: ""  # s3://bucket/prefix
  existingSecret: ""  # has AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, and perhaps AWS_ENDPOINT_URL
  continuous: true
  interval: 24h
  keep: 7
  recipients: []  # public keys of age

# With replicaCount=0, a job restores a backup into the first member's volume.
restore:
  # s3://bucket/prefix or one snapshot there, with the keys in backup.existingSecret; a path in
  # extraVolumeMounts; or "-" for a file that you send with `kubectl attach`.
  from: ""
  point: ""  # as `snapshot restore --dry-run` prints it; the default is the newest state
  identitySecret: ""  # has the secret key of age as key.txt
  extraArgs: []  # for `quoratectl snapshot restore`, such as --time=... or --history=...

# ---- Security

auth:
  rbac:
    # Closes a store that has no users, before it serves a client. Turning it off opens nothing:
    # run `quoratectl auth disable` first.
    create: false
    rootPassword: ""  # the chart keeps it in the secret FULLNAME, as etcd-root-password
    existingSecret: ""  # or name a secret of your own
    existingSecretPasswordKey: ""  # the default is etcd-root-password
  tls:  # for clients
    enabled: false
    existingSecret: ""
    certFilename: ""  # the default is tls.crt
    certKeyFilename: ""  # the default is tls.key
    caFilename: ca.crt  # empty: a public authority has signed the certificate
    clientCertAuth: false  # clients need a certificate from the same authority
  peerTls:  # among the members; cannot be switched in an installed release
    enabled: false
    existingSecret: ""
    certFilename: ""
    certKeyFilename: ""
    caFilename: ca.crt

networkPolicy:
  enabled: false  # only members reach the peer port
  allowExternal: true  # false: only pods with the label FULLNAME-client=true reach the client port
  extraIngress: []  # further rules, such as for other namespaces

auditLog:
  enabled: false  # goes to standard output; the server's log goes to standard error
  reads: false

podSecurityContext:
  enabled: true  # false leaves it to the platform
  runAsNonRoot: true
  runAsUser: 100
  runAsGroup: 101
  fsGroup: 101
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
containerSecurityContext:
  enabled: true
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# ---- Monitoring. Both objects need the Prometheus operator.

metrics:
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}

# ---- Pods

resources:  # null removes an entry, here and in the security contexts
  requests: {cpu: 100m, memory: 256Mi}
pdb:
  create: true  # a drain takes one member at a time
podAntiAffinityPreset: soft  # hard: never two members on a node; empty: no rule
affinity: {}  # replaces the preset
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
serviceAccount:  # for the bucket's role; the pods get no token for Kubernetes' API
  create: false
  name: ""  # the default is FULLNAME with create, and otherwise "default"
  annotations: {}  # such as eks.amazonaws.com/role-arn
podLabels: {}
podAnnotations: {}
terminationGracePeriodSeconds: 30
# An update pauses this long after each pod. The readiness probe protects the quorum; the pause lets
# load balancers and the other DNS caches catch up.
minReadySeconds: 15

startupProbe:  # a member with much data needs time to open it
  enabled: true
  periodSeconds: 2
  failureThreshold: 300
livenessProbe:
  enabled: true
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:  # passes once the cluster can lose the next member
  enabled: true
  periodSeconds: 2
  timeoutSeconds: 5

extraArgs: []  # flags of the server
extraEnvVars: []  # such as {name: ETCD_QUOTA_BACKEND_BYTES, value: "4294967296"}
extraVolumes: []
extraVolumeMounts: []
