{{- include "quorate.settle" . -}}
{{- if .Values.replicaCount -}}
# Other names would cut the members off, or replace them with an empty cluster. Argo CD applies
# this object first, and stops when Kubernetes refuses to change it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.fixedNamesMap" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
immutable: true
data:
  fullname: {{ include "quorate.fullname" . | quote }}
  headlessName: {{ include "quorate.headlessName" . | quote }}
  selector: {{ include "quorate.selector" . | quote }}
{{- end }}
