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
securityContext: {{- include "quorate.securityContext" (list . .Values.podSecurityContext) | nindent 2 }}
{{- end }}
{{- $pullSecrets := list }}
{{- range concat (.Values.image.pullSecrets | default list) ((.Values.global).imagePullSecrets | default list) }}
{{- if kindIs "map" . }}{{ $pullSecrets = append $pullSecrets .name }}{{ else }}{{ $pullSecrets = append $pullSecrets . }}{{ end }}
{{- end }}
{{- with uniq $pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $field := list "affinity" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ dict $field . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Takes the root and a context. OpenShift refuses a pod that chooses its own user and groups. */}}
{{- define "quorate.securityContext" -}}
{{- $root := first . }}
{{- $context := omit (last .) "enabled" }}
{{- $adapt := ((($root.Values.global).compatibility).openshift).adaptSecurityContext | default "auto" }}
{{- if or (eq $adapt "force") (and (eq $adapt "auto") ($root.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
{{- toYaml $context }}
{{- end }}

{{- define "quorate.container" -}}
{{- with .Values.image }}
{{- $name := .repository }}
{{- with ($.Values.global).imageRegistry | default .registry }}
{{- $name = printf "%s/%s" (trimSuffix "/" .) (trimPrefix "localhost/" $name) }}
{{- end -}}
image: {{ $name }}{{ with .tag }}:{{ . }}{{ end }}
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
{{- with .Values.resources }}
resources: {{- toYaml . | nindent 2 }}
{{- end }}
{{- if .Values.containerSecurityContext.enabled }}
securityContext: {{- include "quorate.securityContext" (list . .Values.containerSecurityContext) | nindent 2 }}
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
{{- with coalesce ($.Values.global).storageClass .storageClass ($.Values.global).defaultStorageClass }}
storageClassName: {{ eq . "-" | ternary "" . | quote }}
{{- end }}
{{- end }}
{{- end }}
