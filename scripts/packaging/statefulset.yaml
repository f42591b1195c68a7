# Three members of Quorate in Kubernetes. docs/containers.md explains this file.
# manifest.sh generates it from the chart.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: plain_manifest
      app.kubernetes.io/name: quorate
---
# Closes the peer port, and admits everybody to the other ports. Policies add up, so delete this one
# if a policy of your own restricts the clients.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: quorate-peer-port
  labels:
    app.kubernetes.io/name: quorate
    app.kubernetes.io/instance: plain_manifest
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/instance: plain_manifest
  policyTypes: [Ingress]
  ingress:
    # Members also use each other's client port, to join.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: quorate
              app.kubernetes.io/instance: plain_manifest
    - ports: [{port: metrics}]
    - ports: [{port: client}]
---
apiVersion: v1
kind: Service
metadata:
  name: quorate-members
  labels:
    app.kubernetes.io/name: quorate
spec:
  # The members find each other through this name, so it must list them before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorate
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
    - {name: metrics, port: 2381}
---
# Clients use this service. It leads only to members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/instance: plain_manifest
    app.kubernetes.io/name: quorate
  ports:
    - name: client
      port: 2379
      targetPort: client  # by name, so that it also fits the old pods while the number changes
---
# --join uses this name. quorate-members also lists the pods of the chart's releases, because it
# must go on naming the pods of an earlier file while an update replaces them.
apiVersion: v1
kind: Service
metadata:
  name: quorate-join
  labels:
    app.kubernetes.io/name: quorate
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: plain_manifest
    app.kubernetes.io/name: quorate
  ports:
    - {name: client, port: 2379}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  serviceName: quorate-members
  replicas: 3
  podManagementPolicy: Parallel  # no member is ready before the others run
  minReadySeconds: 15
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: plain_manifest
        app.kubernetes.io/name: quorate
    spec:
      serviceAccountName: "default"
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 101
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 101
        runAsNonRoot: true
        runAsUser: 100
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: quorate
      containers:
        - name: quorate
          image: localhost/quorate
          imagePullPolicy: IfNotPresent
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          workingDir: /var/lib/quorate  # quoratectl in the pod keeps its temporary files here
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: QUORATECTL_DEFAULT_ENDPOINTS  # for quoratectl in the pod
              value: http://$(POD_NAME).quorate-members.$(NAMESPACE).svc:2379
          args:
            - --join=http://quorate-join.$(NAMESPACE).svc:2379,http://quorate-0.quorate-members.$(NAMESPACE).svc:2379,http://quorate-1.quorate-members.$(NAMESPACE).svc:2379,http://quorate-2.quorate-members.$(NAMESPACE).svc:2379
            - --bootstrap-expect=3
            - --initial-cluster-token=quorate.$(NAMESPACE)
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/quorate/data
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).quorate-members.$(NAMESPACE).svc:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD_NAME).quorate-members.$(NAMESPACE).svc:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --auto-compaction-mode=size
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          livenessProbe:
            httpGet: {path: "/livez", port: metrics}
            failureThreshold: 6
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: "/readyz?include=peers", port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
          startupProbe:
            httpGet: {path: "/livez", port: metrics}
            failureThreshold: 300
            periodSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests: {storage: 8Gi}
