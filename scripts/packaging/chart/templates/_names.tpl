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

{{- define "quorate.peerScheme" -}}
{{ if .Values.auth.peerTls.enabled }}https{{ else }}http{{ end }}
{{- end }}

{{- define "quorate.clientUrl" -}}
{{ include "quorate.clientScheme" . }}://$(POD_NAME).{{ include "quorate.domain" . }}:{{ .Values.service.port }}
{{- end }}

{{- define "quorate.selector" -}}
{{- $usual := dict "app.kubernetes.io/name" (include "quorate.name" .) "app.kubernetes.io/instance" .Release.Name }}
{{- .Values.selectorLabels | default $usual | toYaml }}
{{- end }}

{{- /* Takes the root, and further labels. None of them can replace a label of the selector. */}}
{{- define "quorate.labelsWith" -}}
{{- $root := first . }}
{{- mergeOverwrite (dict) $root.Values.commonLabels (last .) (include "quorate.selector" $root | fromYaml) | toYaml }}
{{- end }}

{{- define "quorate.labels" -}}
{{ include "quorate.labelsWith" (list . dict) }}
{{- end }}

{{- /* The annotations of an object that must outlive its place in the chart, whatever tool applies it. */}}
{{- define "quorate.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
argocd.argoproj.io/compare-options: IgnoreExtraneous
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

{{- define "quorate.serviceAccountName" -}}
{{- $usual := .Values.serviceAccount.create | default false | ternary (include "quorate.fullname" .) "default" }}
{{- .Values.serviceAccount.name | default $usual }}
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

{{- /* The ConfigMap of fixed-names.yaml. No value changes its name. */}}
{{- define "quorate.fixedNamesMap" -}}
{{ .Release.Name }}-{{ .Chart.Name | kebabcase }}-fixed-names
{{- end }}
