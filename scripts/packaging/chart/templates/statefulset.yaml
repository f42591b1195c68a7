{{- include "quorate.checks" . }}
{{- $secrets := include "quorate.secrets" . | fromYaml -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "quorate.fullname" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "quorate.headlessName" . }}
  replicas: {{ int .Values.replicaCount }}
  podManagementPolicy: Parallel  # no member is ready before the others run
  selector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "quorate.labels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      {{- if and .Values.podAntiAffinityPreset (not .Values.affinity) }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.podAntiAffinityPreset "hard" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "quorate.labels" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "quorate.labels" . | nindent 20 }}
          {{- end }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: quorate
          {{- include "quorate.container" . | nindent 10 }}
          workingDir: /var/lib/quorate  # quoratectl in the pod keeps its temporary files here
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: ETCDCTL_ENDPOINTS  # for quoratectl in the pod
              value: {{ include "quorate.clientUrl" . }}
            {{- with .Values.auth.tls }}
            {{- if and .enabled .caFilename }}
            - {name: ETCDCTL_CACERT, value: /run/secrets/tls/ca.crt}
            {{- end }}
            {{- if .clientCertAuth }}
            - {name: ETCDCTL_CERT, value: /run/secrets/tls/tls.crt}
            - {name: ETCDCTL_KEY, value: /run/secrets/tls/tls.key}
            {{- end }}
            {{- end }}
            {{- with .Values.extraEnvVars }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          args:
            {{- concat (include "quorate.flags" . | splitList "\n") (.Values.extraArgs | default list) | toYaml | nindent 12 }}
          ports:
            - {name: client, containerPort: {{ .Values.service.port }}}
            - {name: peer, containerPort: {{ .Values.service.peerPort }}}
            - {name: metrics, containerPort: {{ .Values.service.metricsPort }}}
          {{- range $probe, $path := dict "startupProbe" "/livez" "livenessProbe" "/livez" "readinessProbe" "/readyz" }}
          {{- $settings := get $.Values $probe }}
          {{- if $settings.enabled }}
          {{ $probe }}:
            httpGet: {path: {{ $path }}, port: metrics}
            {{- range $field, $number := omit $settings "enabled" }}
            {{ $field }}: {{ int $number }}
            {{- end }}
          {{- end }}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            {{- range $folder, $_ := $secrets }}
            - {name: {{ $folder }}, mountPath: /run/secrets/{{ $folder }}, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      {{- if or $secrets .Values.extraVolumes (not .Values.persistence.enabled) }}
      volumes:
        {{- if not .Values.persistence.enabled }}
        - {name: data, emptyDir: {}}
        {{- end }}
        {{- range $folder, $secret := $secrets }}
        - name: {{ $folder }}
          secret: {{- toYaml $secret | nindent 12 }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- with .Values.persistence.annotations }}
        annotations: {{- toYaml . | nindent 10 }}
        {{- end }}
      spec: {{- include "quorate.claim" . | nindent 8 }}
  {{- end }}
