{{- include "quorate.settle" . -}}
{{- $count := int .Values.replicaCount }}
{{- if and $count (lt $count 3) }}
{{- $name := include "quorate.fullname" . -}}
# A rollback renders nothing, so no check of the values sees it. But it runs this hook of its target
# revision first. No node takes the hook's pod while the cluster has more pods than that revision,
# so the rollback fails before it stops a voter.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ trunc 40 $name | trimSuffix "-" }}-scale-down-first
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 120
  ttlSecondsAfterFinished: 60
  template:
    metadata:
      labels: {{- include "quorate.jobLabels" (list . "rollback") | nindent 8 }}
      annotations: {sidecar.istio.io/inject: "false", linkerd.io/inject: disabled}
    spec:
      restartPolicy: Never
      {{- /* The target revision's account and secrets may not exist yet. */}}
      {{- omit (include "quorate.pod" . | fromYaml) "affinity" "serviceAccountName" | toYaml | nindent 6 }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/os
              labelSelector:
                matchLabels: {statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $count }}}
      containers:
        - name: guard
          {{- omit (include "quorate.container" . | fromYaml) "envFrom" "workingDir" "resources" | toYaml | nindent 10 }}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {cpu: 100m, memory: 128Mi}
          args: [--version]
{{- end }}
