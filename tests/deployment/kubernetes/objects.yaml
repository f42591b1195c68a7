# An object of each kind that the API server does not create by itself. decoder_test.py creates them
# in this order, and applies each `status` through the subresource. Zeros and odd texts are intended.
# The Job has labels and the claim a phase, or the API server would respond with defaults that it has
# not stored.
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: default},
   automountServiceAccountToken: false, imagePullSecrets: [{name: registry}], secrets: [{name: s}]}
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: texts
    labels: {a10: "1", a9: "true", A: "", a_b: "1e3", a-b: "0x1f", a01: "no", a.b/c: x}
    annotations:
      ? a-prefix-that-is-long-enough.to-make-the-key-longer-than.what-yaml-allows-for-a-simple-key.example.com/and-a-name-that-adds-the-rest
      : a value
    finalizers: [example.com/keep]
    ownerReferences: [{apiVersion: v1, kind: Node, name: node, uid: u, controller: false}]
  immutable: false
  binaryData: {bytes: AP8QgA==, empty: ""}
  data:
    "1": "007"
    "y": "~"
    block: "one\n  two\n\nthree\n"
    block-bare: "one\ntwo"
    block-kept: "one\n\n"
    block-indented: "  one\ntwo\n"
    line-end: "\n"
    blank-at-line-end: "one \ntwo"
    windows: "one\r\ntwo\r\n"
    controls: "\e[31m\t\0\a"
    html: <a href="x">&'</a>
    unicode: "größer 日本語 😀"
    wide: "größer 日本語 größer 日本語 größer 日本語 größer 日本語 größer 日本語 größer 日本語 größer 日本語 größer"
    long: A plain text that is longer than eighty columns is folded at a blank, and so is the rest of it,  but not at two blanks in a row, wherever they are.
    long-single: "Quoted: a text that isn't shorter than eighty columns is folded at a blank, and so is the rest of it."
    long-double: "A\ttext with an escape that is longer than eighty columns is folded at a  blank,  even  at  two  of  them."
    date: "2026-01-02"
    time: "2026-01-02T03:04:05+01:00"
    minutes: "12:30"
    port: "8080:80"
    address: 10.0.0.1
    version: "1.10"
    fraction: ".5"
    thousands: "1_000"
    flag: --flag=1
    dash: "- a"
    marker: "---"
    star: "*"
    comment: "a #b"
    colon: "a:"
    blanks: " a "
    json: '{"a": 1}'
    null-word: "null"
- {apiVersion: v1, kind: Secret, metadata: {name: s}, type: example.com/own,
   data: {password: c2VjcmV0, empty: ""}}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: zero}, value: 0,
   preemptionPolicy: Never, description: none}
- apiVersion: v1
  kind: Pod
  metadata: {name: web, labels: &labels {app: web}}
  spec: &pod
    terminationGracePeriodSeconds: 0
    automountServiceAccountToken: false
    securityContext: {runAsUser: 0, fsGroup: 0, supplementalGroups: [0, 5], runAsNonRoot: false}
    tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: -1}]
    affinity:
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 1, podAffinityTerm: {topologyKey: zone, labelSelector: {}, namespaceSelector: {}}}
    topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
    initContainers: [{name: init, image: busybox, restartPolicy: Always}]
    containers:
    - name: web
      image: nginx:1.27
      command: [sh, -c, "echo a\necho b\n", ""]
      ports: [{name: http, containerPort: 80}]
      env:
      - {name: EMPTY, value: ""}
      - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
      - {name: KEY, valueFrom: {secretKeyRef: {name: s, key: password, optional: false}}}
      envFrom: [{configMapRef: {name: texts}}]
      resources: {limits: {cpu: "1", memory: 1.5Gi}, requests: {cpu: 0.1, memory: "0"}}
      livenessProbe: {httpGet: {port: http, httpHeaders: [{name: A, value: ""}]}}
      readinessProbe: {tcpSocket: {port: 80}}
      startupProbe: {grpc: {port: 81}}
      lifecycle: {preStop: {sleep: {seconds: 0}}}
      securityContext: {privileged: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: scratch, mountPath: /tmp}]
    volumes:
    - {name: scratch, emptyDir: {}}
    - {name: settings, configMap: {name: texts, defaultMode: 0}}
    - {name: token, projected: {sources: [{serviceAccountToken: {path: token}}, {downwardAPI: {}}]}}
  status:
    phase: Running
    podIP: 10.1.0.5
    startTime: "1970-01-01T00:00:00Z"
    conditions: [{type: Ready, status: "False", lastTransitionTime: &time "2026-01-02T03:04:05Z"}]
    containerStatuses:
    - {name: web, image: nginx, imageID: "", ready: false, restartCount: 0, started: false,
       state: {running: {startedAt: *time}}, lastState: {terminated: {exitCode: 0}}}
- {apiVersion: v1, kind: PodTemplate, metadata: {name: web},
   template: &template {metadata: {labels: *labels}, spec: *pod}}
- {apiVersion: v1, kind: ReplicationController, metadata: {name: web},
   spec: {replicas: 0, template: *template}}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web},
   spec: {replicas: 0, selector: &selector {matchLabels: *labels}, template: *template,
          strategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}, revisionHistoryLimit: 0},
   status: {observedGeneration: 1, collisionCount: 0}}
- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web},
   spec: {selector: *selector, template: *template}}
- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: web},
   spec: {selector: *selector, template: *template}}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
   spec: &claim {storageClassName: "", accessModes: [ReadWriteOnce],
                 resources: {requests: {storage: 1Gi}}},
   status: {phase: Bound}}
- {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web},
   spec: {selector: *selector, template: *template, ordinals: {start: 0},
          volumeClaimTemplates: [{metadata: {name: data}, spec: *claim}]}}
- {apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: web}, revision: 0,
   data: {spec: {$patch: replace, list: [1, null, {}]}}}
- {apiVersion: batch/v1, kind: Job, metadata: {name: once, labels: *labels},
   spec: &job {backoffLimit: 0, ttlSecondsAfterFinished: 0,
               podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [1, 2]}}]},
               template: {spec: {restartPolicy: Never, containers: [{name: a, image: b}]}}}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {name: often},
   spec: {schedule: "*/5 * * * *", timeZone: Etc/UTC, jobTemplate: {spec: *job}}}
- {apiVersion: v1, kind: Service, metadata: {name: web},
   spec: {type: LoadBalancer, selector: *labels, allocateLoadBalancerNodePorts: false,
          ports: [{name: a, port: 80, targetPort: http}, {name: b, port: 81}]},
   status: {loadBalancer: {ingress: [{ip: 10.2.0.1}]}}}
- {apiVersion: v1, kind: Endpoints, metadata: {name: web},
   subsets: [{addresses: [{ip: 10.1.0.5, targetRef: {kind: Pod, name: web}}], ports: [{port: 80}]}]}
- {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: web}, addressType: IPv4,
   endpoints: [{addresses: [10.1.0.5], conditions: {ready: false}}], ports: [{port: 80}]}
- {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: none}, addressType: IPv4}
- {apiVersion: v1, kind: Node, metadata: {name: node},
   spec: {podCIDR: 10.1.0.0/24, taints: [{key: a, effect: NoExecute, timeAdded: *time}]},
   status: {capacity: {cpu: "2", pods: "110"}, images: [{names: [nginx], sizeBytes: 5000000000}],
            daemonEndpoints: {kubeletEndpoint: {Port: 10250}}, nodeInfo: {architecture: amd64}}}
- {apiVersion: v1, kind: PersistentVolume, metadata: {name: data},
   spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], claimRef: {name: data},
          csi: {driver: example.com, volumeHandle: h, volumeAttributes: {a: ""}}}}
- {apiVersion: v1, kind: LimitRange, metadata: {name: limits},
   spec: {limits: [{type: Container, max: {cpu: "2"}, min: {cpu: "0"}}]}}
- {apiVersion: v1, kind: ResourceQuota, metadata: {name: quota},
   spec: {hard: {pods: "0"}, scopes: [BestEffort]}}
- {apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: e}, type: Normal, reason: Started,
   action: Start, eventTime: &micro "2026-01-02T03:04:05.000060Z", reportingInstance: i,
   reportingController: example.com/c, regarding: {kind: Pod, name: web, namespace: default},
   series: {count: 2, lastObservedTime: *micro}}
- {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: l},
   spec: {holderIdentity: "", leaseTransitions: 0, renewTime: *micro}}
- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web},
   spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 3,
          behavior: {scaleDown: {stabilizationWindowSeconds: 0}},
          metrics: [{type: Pods, pods: {metric: {name: m}, target: {type: AverageValue, averageValue: 1k}}}]}}
- {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web},
   spec: {maxUnavailable: 0, selector: {}}, status: {disruptedPods: {web: *time}}}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web},
   spec: {tls: [{hosts: [a.example.com]}],
          rules: [{host: "*.example.com"},
                  {http: {paths: [{path: /, pathType: Prefix,
                                   backend: {service: {name: web, port: {number: 80}}}}]}}]}}
- {apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: c},
   spec: {controller: example.com/c, parameters: {kind: K, name: node}}}
- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web},
   spec: {podSelector: {}, ingress: [{}],
          egress: [{ports: [{port: 53, endPort: 54}], to: [{ipBlock: {cidr: 0.0.0.0/0}}]}]}}
- {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: r}, handler: runc,
   overhead: {podFixed: {cpu: 1m}}, scheduling: {}}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: none}}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: r},
   rules: [{apiGroups: [""], resources: ["*"], verbs: [get]}]}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: b},
   roleRef: &role {kind: ClusterRole, name: r}, subjects: [{kind: ServiceAccount, name: default}]}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: b},
   roleRef: *role, subjects: [{kind: Group, name: "system:g"}]}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: c}, provisioner: example.com,
   allowVolumeExpansion: false, parameters: {a: "1"}}
- {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: example.com},
   spec: {attachRequired: false, tokenRequests: [{audience: ""}]}}
- {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: node},
   spec: {drivers: [{name: example.com, nodeID: node, allocatable: {count: 0}}]}}
- {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: c},
   storageClassName: c, capacity: "0", nodeTopology: {}}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: a},
   spec: {attacher: example.com, nodeName: node, source: {persistentVolumeName: data}}}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: c},
   driverName: example.com, parameters: {iops: "1"}}
- {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: r},
   spec: {request: $REQUEST, signerName: example.com/s, usages: [client auth]}}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: {name: w}
  webhooks: &webhooks
  - {name: a.example.com, sideEffects: None, admissionReviewVersions: [v1],
     clientConfig: {service: {namespace: default, name: web}, caBundle: AAE=},
     rules: &rules [{operations: [CREATE], apiGroups: [none.example.com], apiVersions: ["*"],
                     resources: [nothings]}]}
- {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration,
   metadata: {name: w}, webhooks: *webhooks}
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p},
   spec: {matchConstraints: {resourceRules: *rules}, validations: [{expression: 1 < 2 && true}]}}
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding,
   metadata: {name: b}, spec: {policyName: p, validationActions: [Warn]}}
- {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu},
   spec: {config: [{opaque: {driver: example.com, parameters: {b: 1.5, a: [true]}}}]}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: gpu},
   spec: &devices {devices: {requests: [{name: a, exactly: {deviceClassName: gpu}}]}}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu},
   spec: {spec: *devices}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: gpu},
   spec: {driver: example.com, nodeName: node, pool: {name: p, generation: 0, resourceSliceCount: 1},
          devices: [{name: d, attributes: {a: {int: 0}, b: {bool: false}},
                     capacity: {memory: {value: 1Gi}}}]}}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: widgets.example.com}
  spec:
    group: example.com
    scope: Namespaced
    names: {kind: Widget, plural: widgets}
    versions:
    - {name: v1, served: true, storage: true,
       schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
- apiVersion: example.com/v1
  kind: Widget
  metadata: {name: w}
  aFieldBeforeApiVersion: true
  spec:
    numbers: [0, -1, 1.5, 0.1, 1234567.5, 1.0e+21, 1.0e-7, 9007199254740993, -9223372036854775808]
    nested: [[1, [2]], [], {}, null, {a: {b: []}}]
    text: "größer <\n"
    "": ""
    "two\nlines": [a, b]
# Alpha and beta
- {apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicy, metadata: {name: p},
   spec: {matchConstraints: {resourceRules: *rules}, reinvocationPolicy: Never,
          mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'remove', path: '/a'}]"}}]}}
- {apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicyBinding,
   metadata: {name: b}, spec: {policyName: p}}
- {apiVersion: certificates.k8s.io/v1beta1, kind: ClusterTrustBundle, metadata: {name: b},
   spec: {trustBundle: $CERTIFICATE}}
- {apiVersion: certificates.k8s.io/v1alpha1, kind: PodCertificateRequest, metadata: {name: r},
   spec: {signerName: example.com/s, podName: web, podUID: p, serviceAccountName: default,
          serviceAccountUID: p, nodeName: node, nodeUID: node, pkixPublicKey: $PUBLIC_KEY,
          proofOfPossession: $PROOF}}
- {apiVersion: coordination.k8s.io/v1beta1, kind: LeaseCandidate, metadata: {name: c},
   spec: {leaseName: other, binaryVersion: 1.34.0, emulationVersion: 1.34.0, strategy: example.com/s}}
- {apiVersion: resource.k8s.io/v1alpha3, kind: DeviceTaintRule, metadata: {name: r},
   spec: {deviceSelector: {}, taint: {key: example.com/a, effect: NoSchedule}}}
- {apiVersion: storagemigration.k8s.io/v1alpha1, kind: StorageVersionMigration, metadata: {name: m},
   spec: {resource: {version: v1, resource: secrets}}}
