{{- /*
Every template calls this first. It replaces .Values with a copy in which a value that is null or
empty has its default, and templates in texts are expanded.
*/}}
{{- define "quorate.settle" -}}
{{- if not .IsSettled }}
{{- $_ := set . "IsSettled" true }}
{{- $values := dict }}
{{- range $name, $value := .Values }}
{{- if not (kindIs "invalid" $value) }}{{ $_ = set $values $name (deepCopy $value) }}{{ end }}
{{- end }}
{{- include "quorate.fillDefaults" (list $values (include "quorate.defaults" . | fromYaml)) }}
{{- $_ = set . "Values" $values }}
{{- /* The names come first, because other texts may refer to them. */}}
{{- range $name := concat (list "nameOverride" "fullnameOverride") (omit $values "global" | keys | sortAlpha) | uniq }}
{{- if hasKey $values $name }}{{ include "quorate.settleEntry" (list $ $values $name) }}{{ end }}
{{- end }}
{{- /* Kubernetes rejects an empty string as a quantity or an ID. */}}
{{- $resources := $values.resources | default dict }}
{{- range $map := list $resources.requests $resources.limits $resources $values.podSecurityContext $values.containerSecurityContext | compact }}
{{- range keys $map }}{{ if eq (toString (get $map .)) "" }}{{ $_ = unset $map . }}{{ end }}{{ end }}
{{- end }}
{{- /* The server ignores an empty variable of its own, but refuses it beside its flag. */}}
{{- $variables := list }}
{{- range $values.extraEnvVars }}
{{- if or .value .valueFrom (not (hasPrefix "ETCD_" .name)) }}{{ $variables = append $variables . }}{{ end }}
{{- end }}
{{- $_ = set $values "extraEnvVars" $variables }}
{{- end }}
{{- end }}

{{- /*
Helm deletes a default that is set to null, and no template can read values.yaml. So this repeats
the defaults that the chart cannot do without. A test compares the two.
*/}}
{{- define "quorate.defaults" -}}
replicaCount: 3
image: {repository: localhost/quorate, pullPolicy: IfNotPresent, pullSecrets: []}
service: {type: ClusterIP, port: 2379, peerPort: 2380, metricsPort: 2381, nodePorts: {}}
networkPolicy: {allowExternal: true}
persistence: {enabled: true, accessModes: [ReadWriteOnce], size: 8Gi, annotations: {}}
autoCompactionMode: ""
backup: {continuous: true, interval: 24h, keep: 7}
restore: {}
auth: {rbac: {}, tls: {}, peerTls: {caFilename: ca.crt}}
auditLog: {}
podSecurityContext:
  enabled: true
  runAsNonRoot: true
  runAsUser: 100
  runAsGroup: 101
  fsGroup: 101
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
containerSecurityContext:
  enabled: true
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
metrics: {serviceMonitor: {interval: 30s, labels: {}}, prometheusRule: {labels: {}}}
pdb: {create: true}
scaleCheck: {enabled: true}
serviceAccount: {}
commonLabels: {}
podLabels: {}
podAnnotations: {}
minReadySeconds: 15
terminationGracePeriodSeconds: 30
startupProbe: {enabled: true, periodSeconds: 2, failureThreshold: 300}
livenessProbe: {enabled: true, timeoutSeconds: 5, failureThreshold: 6}
readinessProbe: {enabled: true, periodSeconds: 2, timeoutSeconds: 5}
extraArgs: []
extraEnvVars: []
extraVolumes: []
extraVolumeMounts: []
{{- end }}

{{- /* Takes a map and its defaults. 0 and false are values. In a security context, null removes a field. */}}
{{- define "quorate.fillDefaults" -}}
{{- $map := first . }}
{{- range $name, $default := last . }}
{{- $given := get $map $name }}
{{- if and (empty $given) (not (has (kindOf $given) (list "bool" "int" "int64" "float64"))) }}
{{- $_ := set $map $name $default }}
{{- else if hasSuffix "SecurityContext" $name }}
{{- include "quorate.fillDefaults" (list $given (pick $default "enabled")) }}
{{- else if kindIs "map" $default }}
{{- include "quorate.fillDefaults" (list $given $default) }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
Takes the root, a map and a name in it. Drops nulls, and the empty items of lists. Expands a text
only if it refers to Helm's objects, so that templates for other tools, such as Vault's agent, stay.
*/}}
{{- define "quorate.settleEntry" -}}
{{- $root := first . }}
{{- $map := index . 1 }}
{{- $name := last . }}
{{- $value := get $map $name }}
{{- if kindIs "invalid" $value }}
{{- $_ := unset $map $name }}
{{- else if kindIs "map" $value }}
{{- range keys $value }}{{ include "quorate.settleEntry" (list $root $value .) }}{{ end }}
{{- else if kindIs "slice" $value }}
{{- $items := list }}
{{- range $value }}
{{- if not (or (kindIs "invalid" .) (and (eq (toString .) "") (ne $name "values"))) }}
{{- $box := dict "item" . }}
{{- include "quorate.settleEntry" (list $root $box "item") }}
{{- $items = append $items $box.item }}
{{- end }}
{{- end }}
{{- $_ := set $map $name $items }}
{{- else if and (kindIs "string" $value) (ne $name "rootPassword") }}
{{- if regexMatch `\{\{[^}]*(\.(Release|Values|Chart|Capabilities)\b|\b(include|template) ")` $value }}
{{- $_ := set $map $name (tpl $value $root) }}
{{- end }}
{{- end }}
{{- end }}
