{{- /*
The mistakes in extraEnvVars and extraArgs, one message on each line. The server only warns of a
variable that it does not know, and of a certificate for a port without TLS. Nobody may take such a
setting for a protection.
*/}}
{{- define "quorate.extraMistakes" -}}
{{- $v := .Values }}

{{- /* The server refuses a variable beside its flag. */}}
{{- $taken := list }}
{{- range include "quorate.flags" . | splitList "\n" }}
{{- $taken = append $taken (include "quorate.variable" .) }}
{{- end }}

{{- $settings := list }}
{{- $extraFlags := dict }}
{{- range $v.extraArgs }}
{{- $parts := splitn "=" 2 . }}
{{- $name := include "quorate.variable" . }}
{{- $value := contains "=" . | ternary $parts._1 "true" }}
{{- $settings = append $settings (dict "where" (print "extraArgs has " $parts._0) "name" $name "value" $value) }}
{{- $_ := set $extraFlags $name $value }}
{{- end }}
{{- range $v.extraEnvVars }}
{{- $value := .valueFrom | empty | ternary (.value | default "") "unknown" }}
{{- $settings = append $settings (dict "where" (print "extraEnvVars has " .name) "name" .name "value" $value "isTaken" (has .name $taken) "isTwice" (hasKey $extraFlags .name)) }}
{{- end }}

{{- range $settings }}
{{- $isOn := has (lower .value) (list "" "0" "f" "false" "no") | not }}
{{- $tls := hasPrefix "ETCD_PEER_" .name | ternary "peerTls" "tls" }}
{{- if or .isTaken (has .name (list "ETCD_CONFIG_FILE" "ETCD_INITIAL_CLUSTER")) (and .value (regexMatch "^ETCD_DISCOVERY(_SRV|_ENDPOINTS|_TOKEN)?$" .name)) }}
{{ .where }}, which conflicts with the chart's flags. Remove it, and use the chart's values.
{{- else if .isTwice }}
{{ .where }}, and extraArgs has its flag. Remove one of them.
{{- else if and (eq .name "ETCD_INITIAL_CLUSTER_STATE") (eq .value "existing") (ne (get $extraFlags "ETCD_BOOTSTRAP_EXPECT") "0") }}
{{ .where }}, which conflicts with the chart's flags. Remove it: an empty pod finds an existing cluster by itself.
{{- else if and (eq .name "ETCD_LISTEN_CLIENT_URLS") (not (regexMatch (printf `%s://(0\.0\.0\.0|\[::\]|\$\(\w+\)|\[\$\(\w+\)\])?:%v\b` (include "quorate.clientScheme" $) $v.service.port) .value)) }}
{{ .where }}, which would close the port that the Service targets. Keep {{ include "quorate.clientScheme" $ }}://0.0.0.0:{{ $v.service.port }} in its list.
{{- else if and $isOn (eq .name "ETCD_READ_REPLICA") }}
{{ .where }}, but the chart runs only voting members. Remove it.
{{- else if and $isOn (regexMatch "^ETCD_(PEER_)?(CLIENT_)?(CERT_.*|(KEY|TRUSTED_CA|CRL)_FILE|AUTO_TLS)$" .name) (not (get $v.auth $tls).enabled) }}
{{ .where }}, but TLS would be disabled. Use auth.{{ $tls }}.

{{- /* The scripts in Bitnami's image read the other variables. */}}
{{- else if and .value (eq .name "ETCD_ROOT_PASSWORD") }}
{{ .where }}, which Quorate ignores unless the store is new. Remove it, and use auth.rbac.create with auth.rbac.rootPassword or auth.rbac.existingSecret.
{{- else if and (eq .name "ALLOW_NONE_AUTHENTICATION") (not (has (lower .value) (list "1" "true" "yes"))) (not (include "quorate.rootSecret" $)) }}
{{ .where }}, but authentication would be disabled. Set auth.rbac.create=true.
{{- else if and $isOn (has .name (list "ETCD_START_FROM_SNAPSHOT" "ETCD_DISASTER_RECOVERY")) }}
{{ .where }}, which Quorate ignores. Remove it, and use backup.url and restore.from.
{{- else if and .value (regexMatch "^ETCD_(CFG_.*|CONF_FILE)$" .name) }}
{{ .where }}, which only Bitnami's image reads. Use the chart's values, or the flag's ETCD_* variable.
{{- end }}
{{- end }}
{{- end }}

{{- /* Turns --data-dir=x into ETCD_DATA_DIR. */}}
{{- define "quorate.variable" -}}
ETCD_{{ splitList "=" . | first | trimPrefix "--" | replace "-" "_" | upper }}
{{- end }}
