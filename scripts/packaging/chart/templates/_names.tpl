{{- define "quorate.name" -}}
{{ .Values.nameOverride | default .Chart.Name }}
{{- end }}

{{- /* Helm's usual rule. Parent charts derive the addresses of their etcd from it. */}}
{{- define "quorate.fullname" -}}
{{- $name := include "quorate.name" . }}
{{- $release := regexReplaceAll "-?\\.+-?" .Release.Name "-" }}
{{- $usual := contains $name $release | ternary $release (printf "%s-%s" $release $name) }}
{{- .Values.fullnameOverride | default $usual | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- /*
APISIX calls this template of its former etcd chart to find the secret with root's password. All
charts of a release share their templates, so it must follow the usual rule for any chart.
*/}}
{{- define "common.names.fullname" -}}
{{ include "quorate.fullname" . }}
{{- end }}

{{- define "quorate.headlessName" -}}
{{ .Values.service.headlessName | default (printf "%s-headless" (include "quorate.fullname" .)) }}
{{- end }}

{{- /* The DNS name of all members. The kubelet fills in the namespace. */}}
{{- define "quorate.domain" -}}
{{ include "quorate.headlessName" . }}.$(NAMESPACE).svc{{ with .Values.clusterDomain }}.{{ . }}{{ end }}
{{- end }}

{{- define "quorate.clientScheme" -}}
{{ if .Values.auth.tls.enabled }}https{{ else }}http{{ end }}
{{- end }}

{{- define "quorate.clientUrl" -}}
{{ include "quorate.clientScheme" . }}://$(POD_NAME).{{ include "quorate.domain" . }}:{{ .Values.service.port }}
{{- end }}

{{- define "quorate.labels" -}}
{{- $usual := dict "app.kubernetes.io/name" (include "quorate.name" .) "app.kubernetes.io/instance" .Release.Name }}
{{- .Values.selectorLabels | default $usual | toYaml }}
{{- end }}

{{- /* The label `job` in Prometheus. The alerts and the dashboard look for "quorate" in it. */}}
{{- define "quorate.job" -}}
quorate/{{ .Release.Namespace }}/{{ include "quorate.fullname" . }}
{{- end }}

{{- /* Empty without authentication. */}}
{{- define "quorate.rootSecret" -}}
{{- if or .Values.auth.rbac.create .Values.auth.rbac.enabled }}
{{- .Values.auth.rbac.existingSecret | default (include "quorate.fullname" .) }}
{{- end }}
{{- end }}

{{- define "quorate.rootSecretKey" -}}
{{ .Values.auth.rbac.existingSecretPasswordKey | default "etcd-root-password" }}
{{- end }}
