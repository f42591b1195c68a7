{{- include "quorate.settle" . -}}
{{- $job := include "quorate.job" . }}
{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "quorate.fullname" $ }}
  labels: {{- include "quorate.labelsWith" (list $ .labels) | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "quorate.selector" $ | nindent 6 }}
  endpoints:
    # Only the headless service has this port, and it also lists the members that are not ready.
    - port: {{ $.Values.service.metricsPortNameOverride | default "metrics" }}
      interval: {{ .interval }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ quote $job }}}
{{- end }}
{{- end }}
{{- with .Values.metrics.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "quorate.fullname" $ }}
  labels: {{- include "quorate.labelsWith" (list $ .labels) | nindent 4 }}
{{- /* Each release watches only its own members, or two releases would raise every alert twice. */}}
spec: {{- $.Files.Get "files/alerts.yaml" | replace `job=~".*quorate.*"` (printf "job=%q" $job) | trim | nindent 2 }}
{{- end }}
{{- end }}
