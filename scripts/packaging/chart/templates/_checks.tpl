{{- /* Refuses the values that the schema cannot judge. Names all mistakes at once. */}}
{{- define "quorate.checks" -}}
{{- $mistakes := list }}
{{- range include "quorate.mistakes" . | splitList "\n" | compact }}
{{- $mistakes = append $mistakes (printf "\n- %s" .) }}
{{- end }}
{{- if $mistakes }}
{{- fail (printf "the values of %s need a change:%s" .Chart.Name (join "" $mistakes)) }}
{{- end }}
{{- end }}

{{- /* One sentence on each line. */}}
{{- define "quorate.mistakes" -}}
{{- $v := .Values }}
{{- $rbac := $v.auth.rbac }}

{{- if eq (base $v.image.repository) "etcd" }}
image.repository={{ $v.image.repository }} is an image of etcd. Set image.registry, image.repository and image.tag to Quorate's image.
{{- end }}
{{- if gt (include "quorate.fullname" . | len) 52 }}
The name {{ include "quorate.fullname" . }} is too long for a StatefulSet. Set fullnameOverride to at most 52 characters.
{{- end }}
{{- if ne (list $v.service.port $v.service.peerPort $v.service.metricsPort | toStrings | uniq | len) 3 }}
service.port, service.peerPort and service.metricsPort must differ.
{{- end }}
{{- if and (eq $v.autoCompactionMode "revision") (include "quorate.retention" . | regexMatch "[a-z]") }}
autoCompactionMode=revision needs a number of revisions in autoCompactionRetention.
{{- end }}

{{- /* A protection that is half set must not stay off in silence. */}}
{{- if include "quorate.rootSecret" . }}
{{- if not (or $rbac.rootPassword $rbac.existingSecret) }}
auth.rbac.create needs auth.rbac.rootPassword or auth.rbac.existingSecret. The chart makes up no password.
{{- else if and $rbac.rootPassword $rbac.existingSecret }}
Set only one of auth.rbac.rootPassword and auth.rbac.existingSecret.
{{- else if gt ($rbac.rootPassword | default "" | len) 72 }}
auth.rbac.rootPassword may have at most 72 bytes.
{{- else if regexMatch "^\\s|\\s$|\\n" ($rbac.rootPassword | default "") }}
auth.rbac.rootPassword must be one line without blanks around it. The members would drop them, but a client that reads the secret would not.
{{- end }}
{{- else if or $rbac.rootPassword $rbac.existingSecret (eq (toString $rbac.allowNoneAuthentication) "false") }}
auth.rbac asks for a password, but the store would be open. Set auth.rbac.create=true.
{{- end }}
{{- range $name := list "tls" "peerTls" }}
{{- $tls := get $v.auth $name }}
{{- if and $tls.enabled (not $tls.existingSecret) }}
auth.{{ $name }}.enabled needs a secret with the certificate in auth.{{ $name }}.existingSecret.
{{- else if and (not $tls.enabled) (or $tls.existingSecret $tls.clientCertAuth) }}
auth.{{ $name }} has settings, but TLS would be off. Set auth.{{ $name }}.enabled=true.
{{- end }}
{{- end }}
{{- if and $v.auth.tls.clientCertAuth (not $v.auth.tls.caFilename) }}
auth.tls.clientCertAuth needs auth.tls.caFilename.
{{- end }}
{{- if and $v.auditLog.reads (not $v.auditLog.enabled) }}
auditLog.reads needs auditLog.enabled=true.
{{- end }}
{{- if and $v.backup.recipients (not $v.backup.url) }}
backup.recipients needs backup.url.
{{- end }}
{{- if and $v.metrics.prometheusRule.enabled (not $v.metrics.serviceMonitor.enabled) }}
metrics.prometheusRule needs metrics.serviceMonitor.enabled=true, which names the job that the alerts watch.
{{- end }}
{{- if and $v.restore.from (or $v.replicaCount (not $v.persistence.enabled)) }}
restore.from needs replicaCount=0 and a volume. After the restore, set restore.from="" and raise replicaCount.
{{- end }}

{{- if hasPrefix "/" ($v.restore.from | default "") }}
{{- $isMounted := false }}
{{- range $v.extraVolumeMounts }}
{{- $isMounted = or $isMounted (hasPrefix (print (clean .mountPath) "/") (print $v.restore.from "/")) }}
{{- end }}
{{- if not $isMounted }}
restore.from={{ $v.restore.from }} is a path in the pod. Mount its volume with extraVolumes and extraVolumeMounts, or send a local file with restore.from=-.
{{- end }}
{{- end }}
{{- if and (gt (int $v.replicaCount) 1) (not $v.readinessProbe.enabled) }}
Without its readiness probe, an update would stop all members at once. Set readinessProbe.enabled=true.
{{- end }}
{{- if and $v.serviceAccount.annotations (not $v.serviceAccount.create) }}
serviceAccount.annotations needs serviceAccount.create=true.
{{- end }}
{{- if and (not $v.networkPolicy.enabled) (or $v.networkPolicy.extraIngress (not $v.networkPolicy.allowExternal)) }}
networkPolicy has settings, but the ports would be open. Set networkPolicy.enabled=true.
{{- end }}

{{ include "quorate.extraMistakes" . }}
{{ include "quorate.upgradeMistakes" . }}

{{- /* Other charts of etcd have these switches. They may be given as long as they are off. */}}
{{- range $name, $given := dict "client" $v.client "auth.client" $v.auth.client "peer" $v.peer "auth.peer" $v.auth.peer }}
{{- if or ($given).secureTransport ($given).enableAuthentication ($given).useAutoTLS }}
{{ $name }} turns on TLS in another chart. Set its switches to false, and use auth.{{ hasSuffix "peer" $name | ternary "peerTls" "tls" }}.
{{- end }}
{{- end }}
{{- if and $v.auth.token (ne (toString $v.auth.token.enabled) "false") }}
auth.token is a value of another chart. Set auth.token.enabled=false; for JWTs, put --auth-token into extraArgs and its key into extraVolumes.
{{- end }}
{{- if ($v.volumePermissions).enabled }}
volumePermissions would run a container as root. Set volumePermissions.enabled=false; the volume must honour podSecurityContext.fsGroup, or be writable for runAsUser.
{{- end }}
{{- if $v.removeMemberOnContainerTermination }}
A member keeps its place when its pod ends. Set removeMemberOnContainerTermination=false.
{{- end }}
{{- if $v.debug }}
Set debug=false, and put --log-level=debug into extraArgs.
{{- end }}
{{- end }}
