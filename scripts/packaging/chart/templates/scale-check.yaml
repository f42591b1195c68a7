{{- define "quorate.scaleCheckPod" -}}
metadata:
  labels: {{- include "quorate.jobLabels" (list . "scale-check") | nindent 4 }}
  annotations: {sidecar.istio.io/inject: "false", linkerd.io/inject: disabled}
spec:
  restartPolicy: Never
  {{- $pod := omit (include "quorate.pod" . | fromYaml) "affinity" }}
  {{- with .Values.affinity }}{{ $_ := set $pod "affinity" (pick . "nodeAffinity") }}{{ end }}
  {{- /* A hook runs before the chart's account and secrets exist. */}}
  {{- if .Values.serviceAccount.create }}{{ $_ := unset $pod "serviceAccountName" }}{{ end }}
  {{- toYaml $pod | nindent 2 }}
  containers:
    - name: check
      {{- omit (include "quorate.container" . | fromYaml) "envFrom" "workingDir" "resources" | toYaml | nindent 6 }}
      resources:
        requests: {cpu: 10m, memory: 32Mi}
        limits: {cpu: 100m, memory: 128Mi}
      {{- /* server/bootstrap/probe/scale_check.h explains this command line. */}}
      args: [--version]
      env:
        - name: NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - name: QUORATE_SCALE_CHECK_URL
          value: http://{{ include "quorate.domain" . }}:{{ .Values.service.metricsPort }}
        - name: QUORATE_SCALE_CHECK_REPLICAS
          value: {{ int .Values.replicaCount | quote }}
{{- end }}

{{- /*
Only the members know who votes, so this hook asks them whether each one keeps its pod. An upgrade
by Helm needs it only for fewer pods, or while the PVC of a further pod is left. A rollback renders
nothing, and runs the hook of its target revision. Argo CD renders an install, and runs a
pre-upgrade hook before each sync.
*/}}
{{- include "quorate.settle" . }}
{{- $count := int .Values.replicaCount }}
{{- if and $count .Values.scaleCheck.enabled }}
{{- $installed := int ((include "quorate.liveStatefulSet" . | fromJson).spec).replicas }}
{{- $mayLackPods := or .Release.IsInstall (lt $count $installed) (include "quorate.hasClaim" (list . $count)) }}
{{- $pod := include "quorate.scaleCheckPod" . }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* Helm's error shows the name. The hash is for `kubectl apply`, because a Job is immutable. */}}
  name: {{ include "quorate.fullname" . | trunc 34 | trimSuffix "-" }}-remove-members-first-{{ sha256sum $pod | trunc 6 }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback{{ if $mayLackPods }},pre-upgrade{{ end }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 120
  ttlSecondsAfterFinished: 600
  template: {{- nindent 4 $pod }}
{{- end }}
