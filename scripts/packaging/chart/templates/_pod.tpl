{{- /* The parts that the members and the job of a restore have in common. */}}

{{- /*
The account is always named. Otherwise a StatefulSet that is taken over keeps the account of its
former chart, which the upgrade deletes.
*/}}
{{- define "quorate.pod" -}}
serviceAccountName: {{ .Values.serviceAccountName | default "default" }}
automountServiceAccountToken: false
enableServiceLinks: false
{{- if .Values.podSecurityContext.enabled }}
securityContext: {{- omit .Values.podSecurityContext "enabled" | toYaml | nindent 2 }}
{{- end }}
{{- with concat (.Values.image.pullSecrets | default list) ((.Values.global).imagePullSecrets | default list) }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ quote .name }}{{ else }}{{ quote . }}{{ end }}
  {{- end }}
{{- end }}
{{- range $field := list "affinity" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ dict $field . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.container" -}}
{{- with .Values.image -}}
image: {{ with .registry }}{{ . }}/{{ end }}{{ .repository }}{{ with .tag }}:{{ . }}{{ end }}
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
{{- with .Values.resources }}
resources: {{- toYaml . | nindent 2 }}
{{- end }}
{{- if .Values.containerSecurityContext.enabled }}
securityContext: {{- omit .Values.containerSecurityContext "enabled" | toYaml | nindent 2 }}
{{- end }}
{{- with .Values.backup.existingSecret }}
envFrom:
  - secretRef: {name: {{ quote . }}}
{{- end }}
{{- end }}

{{- define "quorate.claim" -}}
{{- with .Values.persistence -}}
accessModes: {{ .accessMode | list | compact | default .accessModes | toJson }}
resources:
  requests: {storage: {{ .size }}}
{{- with .storageClass }}
storageClassName: {{ eq . "-" | ternary "" . | quote }}
{{- end }}
{{- end }}
{{- end }}
