{{- include "quorate.settle" . -}}
{{- with .Values.auth.rbac.rootPassword -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "quorate.fullname" $ }}
  labels: {{- include "quorate.labels" $ | nindent 4 }}
  # The store stays closed after a rollback to a revision without authentication.
  annotations: {{- include "quorate.keep" $ | nindent 4 }}
data:
  {{ include "quorate.rootSecretKey" $ | quote }}: {{ b64enc . | quote }}
{{- end }}
