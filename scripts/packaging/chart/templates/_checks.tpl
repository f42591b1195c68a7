{{- /* Rejects the values that the schema cannot check. Reports all errors at once. */}}
{{- define "quorate.checks" -}}
{{- $mistakes := list }}
{{- range include "quorate.mistakes" . | splitList "\n" | compact }}
{{- $mistakes = append $mistakes (printf "\n- %s" .) }}
{{- end }}
{{- if $mistakes }}
{{- fail (printf "invalid values for the chart %s:%s" .Chart.Name (join "" $mistakes)) }}
{{- end }}
{{- end }}

{{- /* One message on each line. */}}
{{- define "quorate.mistakes" -}}
{{- $v := .Values }}
{{- $rbac := $v.auth.rbac }}

{{- if eq (base $v.image.repository) "etcd" }}
image.repository={{ $v.image.repository }} is an etcd image. Set image.registry, image.repository and image.tag to Quorate's image.
{{- end }}
{{- if gt (include "quorate.fullname" . | len) 52 }}
The name {{ include "quorate.fullname" . }} is too long for a StatefulSet. Set fullnameOverride to at most 52 characters.
{{- end }}
{{- if ne (list $v.service.port $v.service.peerPort $v.service.metricsPort | toStrings | uniq | len) 3 }}
service.port, service.peerPort and service.metricsPort must differ.
{{- end }}
{{- if and (eq $v.autoCompactionMode "revision") (include "quorate.retention" . | regexMatch "[a-z]") }}
autoCompactionMode=revision requires a number of revisions in autoCompactionRetention.
{{- end }}
{{- if and (eq $v.autoCompactionMode "size") (not (has (include "quorate.retention" .) (list "" "1h"))) }}
autoCompactionMode=size keeps as much history as fits. Remove autoCompactionRetention.
{{- end }}

{{- /* A partly configured protection must not stay off silently. */}}
{{- if include "quorate.rootSecret" . }}
{{- if not (or $rbac.rootPassword $rbac.existingSecret) }}
auth.rbac.create requires auth.rbac.rootPassword or auth.rbac.existingSecret. The chart does not generate a password.
{{- else if and $rbac.rootPassword $rbac.existingSecret }}
Set only one of auth.rbac.rootPassword and auth.rbac.existingSecret.
{{- else if gt ($rbac.rootPassword | default "" | len) 72 }}
auth.rbac.rootPassword must not exceed 72 bytes.
{{- else if regexMatch "^\\s|\\s$|\\n" ($rbac.rootPassword | default "") }}
auth.rbac.rootPassword must be a single line without leading or trailing whitespace. The members would trim it, but a client that reads the Secret would not.
{{- end }}
{{- else if or $rbac.rootPassword $rbac.existingSecret (eq (toString $rbac.allowNoneAuthentication) "false") }}
auth.rbac is configured, but authentication would be disabled. Set auth.rbac.create=true.
{{- end }}
{{- range $name := list "tls" "peerTls" }}
{{- $tls := get $v.auth $name }}
{{- if and $tls.enabled (not $tls.existingSecret) }}
auth.{{ $name }}.enabled requires a Secret with the certificate in auth.{{ $name }}.existingSecret.
{{- else if and (not $tls.enabled) (or $tls.existingSecret $tls.clientCertAuth) }}
auth.{{ $name }} is configured, but TLS would be disabled. Set auth.{{ $name }}.enabled=true.
{{- end }}
{{- end }}
{{- if and $v.auth.tls.clientCertAuth (not $v.auth.tls.caFilename) }}
auth.tls.clientCertAuth requires auth.tls.caFilename.
{{- end }}
{{- if and $v.auditLog.reads (not $v.auditLog.enabled) }}
auditLog.reads requires auditLog.enabled=true.
{{- end }}
{{- if and $v.backup.recipients (not $v.backup.url) }}
backup.recipients requires backup.url.
{{- end }}
{{- if and $v.metrics.prometheusRule.enabled (not $v.metrics.serviceMonitor.enabled) }}
metrics.prometheusRule requires metrics.serviceMonitor.enabled=true, which sets the job label that the alerts select.
{{- end }}
{{- if and $v.restore.from (or $v.replicaCount (not $v.persistence.enabled)) }}
restore.from requires replicaCount=0 and persistence.enabled=true. After the restore, set restore.from="" and raise replicaCount.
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
Without the readiness probe, a rolling update would break quorum. Set readinessProbe.enabled=true.
{{- end }}
{{- if and $v.serviceAccount.annotations (not $v.serviceAccount.create) }}
serviceAccount.annotations requires serviceAccount.create=true.
{{- end }}
{{- if and (or $v.networkPolicy.extraIngress (not $v.networkPolicy.allowExternal)) (not (include "quorate.hasNetworkPolicy" .)) }}
networkPolicy is configured, but the chart would create no policy. Set networkPolicy.enabled=true.
{{- end }}
{{- if and $v.service.loadBalancerSourceRanges (eq $v.service.type "NodePort") }}
service.loadBalancerSourceRanges does not restrict a NodePort. Set service.type=LoadBalancer, or remove the ranges.
{{- end }}

{{ include "quorate.extraMistakes" . }}
{{ include "quorate.upgradeMistakes" . }}

{{- /* Other etcd charts have these values. They are accepted as long as they are false. */}}
{{- range $name, $given := dict "client" $v.client "auth.client" $v.auth.client "peer" $v.peer "auth.peer" $v.auth.peer }}
{{- if or ($given).secureTransport ($given).enableAuthentication ($given).useAutoTLS }}
{{ $name }} enables TLS only in other etcd charts. Set its secureTransport, enableAuthentication and useAutoTLS to false, and use auth.{{ hasSuffix "peer" $name | ternary "peerTls" "tls" }}.
{{- end }}
{{- end }}
{{- if and $v.auth.token (ne (toString $v.auth.token.enabled) "false") }}
auth.token is not supported. Set auth.token.enabled=false. For JWTs, add --auth-token to extraArgs, and mount its key with extraVolumes.
{{- end }}
{{- if ($v.volumePermissions).enabled }}
volumePermissions is not supported, because it runs a container as root. Set volumePermissions.enabled=false. The volume must support podSecurityContext.fsGroup, or be writable for runAsUser.
{{- end }}
{{- if $v.removeMemberOnContainerTermination }}
Members stay in the cluster when their pods terminate. Set removeMemberOnContainerTermination=false.
{{- end }}
{{- if $v.debug }}
debug is not supported. Set debug=false, and add --log-level=debug to extraArgs.
{{- end }}
{{- end }}
