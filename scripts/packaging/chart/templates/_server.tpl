{{- /* The flags of a member, one on each line. */}}
{{- define "quorate.flags" -}}
{{- $name := include "quorate.fullname" . }}
{{- $domain := include "quorate.domain" . }}
{{- $scheme := include "quorate.clientScheme" . }}
{{- $peerScheme := include "quorate.peerScheme" . }}
{{- $service := .Values.service }}
{{- /*
No cluster forms without the first three pods, whose volumes may hold one already. The flags are the
same for three members and more, so scaling restarts no pod.
*/}}
{{- $initialMembers := .Values.replicaCount | default 3 | min 3 | int }}
{{- $join := list (printf "%s://%s:%v" $scheme $domain $service.port) }}
{{- range until $initialMembers }}
{{- $join = append $join (printf "%s://%s-%d.%s:%v" $scheme $name . $domain $service.port) }}
{{- end -}}
--join={{ join "," $join }}
--bootstrap-expect={{ $initialMembers }}
--initial-cluster-token={{ $name }}.$(NAMESPACE)
--name=$(POD_NAME)
--data-dir=/var/lib/quorate/data
--listen-client-urls={{ $scheme }}://0.0.0.0:{{ $service.port }}
--advertise-client-urls={{ include "quorate.clientUrl" . }}
--listen-peer-urls={{ $peerScheme }}://0.0.0.0:{{ $service.peerPort }}
--initial-advertise-peer-urls={{ $peerScheme }}://$(POD_NAME).{{ $domain }}:{{ $service.peerPort }}
--listen-metrics-urls=http://0.0.0.0:{{ $service.metricsPort }}
{{- $retention := include "quorate.retention" . }}
{{- $hasExtraRetention := include "quorate.hasExtraRetention" . }}
{{- if eq .Values.autoCompactionMode "size" }}
--auto-compaction-mode=size
{{- else if $retention }}
{{- $isDefault := and (eq $retention "1h") (not $hasExtraRetention) }}
--auto-compaction-mode={{ .Values.autoCompactionMode | default (ternary "size" "periodic" $isDefault) }}
--auto-compaction-retention={{ $retention }}
{{- else if not $hasExtraRetention }}
--auto-compaction-retention=0
{{- end }}
{{- if include "quorate.rootSecret" . }}
--root-password-file=/run/secrets/root/password
{{- end }}
{{- if .Values.auth.tls.enabled }}
--cert-file=/run/secrets/tls/tls.crt
--key-file=/run/secrets/tls/tls.key
{{- if .Values.auth.tls.clientCertAuth }}
--client-cert-auth
--trusted-ca-file=/run/secrets/tls/ca.crt
{{- else if .Values.auth.tls.caFilename }}
--join-cacert=/run/secrets/tls/ca.crt
{{- end }}
{{- end }}
{{- if .Values.auth.peerTls.enabled }}
--peer-cert-file=/run/secrets/peer-tls/tls.crt
--peer-key-file=/run/secrets/peer-tls/tls.key
--peer-client-cert-auth
--peer-trusted-ca-file=/run/secrets/peer-tls/ca.crt
{{- end }}
{{- with .Values.backup }}
{{- with .users }}
--backup-users={{ join "," . }}
{{- end }}
{{- if .url }}
--backup-url={{ .url }}
--backup-continuous={{ .continuous }}
--backup-interval={{ .interval }}
--backup-keep={{ int64 .keep }}
{{- with .recipients }}
--backup-recipients={{ join "," . }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.auditLog.enabled }}
--audit-log=stdout
{{- if .Values.auditLog.reads }}
--audit-log-reads
{{- end }}
{{- end }}
{{- end }}

{{- /* Empty if all history stays. Helm would print the number 1000000 as 1e+06. */}}
{{- define "quorate.retention" -}}
{{- $value := .Values.autoCompactionRetention }}
{{- $text := kindIs "string" $value | ternary $value (int64 $value | toString) }}
{{- if ne $text "0" }}{{ $text }}{{ end }}
{{- end }}

{{- /* Not empty if extraArgs or extraEnvVars sets the retention. */}}
{{- define "quorate.hasExtraRetention" -}}
{{- $name := "ETCD_AUTO_COMPACTION_RETENTION" }}
{{- range .Values.extraArgs }}{{ if eq (include "quorate.variable" .) $name }}true{{ end }}{{ end }}
{{- range .Values.extraEnvVars }}{{ if eq .name $name }}true{{ end }}{{ end }}
{{- end }}

{{- /* The secrets of a member, by their folder in /run/secrets. The flags above name the files. */}}
{{- define "quorate.secrets" -}}
{{- with include "quorate.rootSecret" . }}
root:
  secretName: {{ quote . }}
  items:
    - {key: {{ include "quorate.rootSecretKey" $ | quote }}, path: password}
{{- end }}
{{- range $folder, $tls := dict "tls" .Values.auth.tls "peer-tls" .Values.auth.peerTls }}
{{- if $tls.enabled }}
{{ $folder }}:
  secretName: {{ quote $tls.existingSecret }}
  items:
    - {key: {{ $tls.certFilename | default "tls.crt" | quote }}, path: tls.crt}
    - {key: {{ $tls.certKeyFilename | default "tls.key" | quote }}, path: tls.key}
    {{- with $tls.caFilename }}
    - {key: {{ quote . }}, path: ca.crt}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
