{{- /* The parts that the members and the job of a restore have in common. */}}

{{- /*
The account is always named. Otherwise a StatefulSet that is taken over keeps the account of its
former chart, which the upgrade deletes.
*/}}
{{- define "quorate.pod" -}}
serviceAccountName: {{ include "quorate.serviceAccountName" . | quote }}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
{{- if .Values.podSecurityContext.enabled }}
securityContext: {{- include "quorate.securityContext" (list . .Values.podSecurityContext) | nindent 2 }}
{{- end }}
{{- $pullSecrets := list }}
{{- range concat .Values.image.pullSecrets ((.Values.global).imagePullSecrets | default list | compact) }}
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
workingDir: /var/lib/quorate  # quoratectl in the pod keeps its temporary files here
{{- end }}

{{- define "quorate.volumeMounts" -}}
- {name: data, mountPath: /var/lib/quorate}
{{- range $folder, $_ := include "quorate.secrets" . | fromYaml }}
- {name: {{ $folder }}, mountPath: /run/secrets/{{ $folder }}, readOnly: true}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /* All but the data's. */}}
{{- define "quorate.volumes" -}}
{{- range $folder, $secret := include "quorate.secrets" . | fromYaml }}
- name: {{ $folder }}
  secret: {{- toYaml $secret | nindent 4 }}
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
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

{{- /* Takes the root and the job's kind. Its pod lacks the selector, so that no service leads to it. */}}
{{- define "quorate.jobLabels" -}}
{{- $root := first . }}
{{- $labels := include "quorate.labelsWith" (list $root $root.Values.podLabels) | fromYaml }}
{{- range include "quorate.selector" $root | fromYaml | keys }}{{ $_ := unset $labels . }}{{ end }}
{{- set $labels (print "quorate/" (last .)) (include "quorate.fullname" $root) | toYaml }}
{{- end }}
