{{- /*
Empty unless the chart renders its NetworkPolicy. Policies add up, and this one admits everybody to
the client port. So by default it must not undo another policy that restricts the members.
*/}}
{{- define "quorate.hasNetworkPolicy" -}}
{{- if kindIs "bool" .Values.networkPolicy.enabled }}
{{- if .Values.networkPolicy.enabled }}true{{ end }}
{{- else if not (include "quorate.otherPolicies" .) }}true{{ end }}
{{- end }}

{{- /*
The names of the ingress policies from outside this release that select a member. Empty if they
admit nobody and the chart's policy is live: without it, the members could not reach each other.
*/}}
{{- define "quorate.otherPolicies" -}}
{{- $labels := include "quorate.labelsWith" (list . .Values.podLabels) | fromYaml }}
{{- $names := list }}
{{- $isLive := false }}
{{- $othersAdmit := false }}
{{- range $policy := (include "quorate.lookup" (list . "networking.k8s.io/v1" "NetworkPolicy" "") | fromJson).items }}
{{- $annotations := .metadata.annotations | default dict }}
{{- $isOwn := and (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name) (eq (get $annotations "meta.helm.sh/release-namespace" | default $.Release.Namespace) $.Release.Namespace) }}
{{- $isLive = or $isLive (and $isOwn (eq .metadata.name (include "quorate.fullname" $))) }}
{{- if and (not $isOwn) (has "Ingress" (.spec.policyTypes | default (list "Ingress"))) }}
{{- range $number := $.Values.replicaCount | default 3 | int | until }}
{{- /* Kubernetes adds these labels to each pod of a StatefulSet. */}}
{{- $added := dict "statefulset.kubernetes.io/pod-name" (printf "%s-%d" (include "quorate.fullname" $) $number) "apps.kubernetes.io/pod-index" (toString $number) "controller-revision-hash" "" }}
{{- if include "quorate.selects" (list ($policy.spec.podSelector | default dict) (merge $added $labels)) }}
{{- $names = append $names $policy.metadata.name }}
{{- $othersAdmit = or $othersAdmit $policy.spec.ingress }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if or $othersAdmit (not $isLive) }}{{ uniq $names | join ", " }}{{ end }}
{{- end }}

{{- /* Takes a label selector and labels. Empty unless they match. */}}
{{- define "quorate.selects" -}}
{{- $labels := last . }}
{{- $terms := (first .).matchExpressions | default list }}
{{- range $key, $value := (first .).matchLabels }}
{{- $terms = append $terms (dict "key" $key "operator" "In" "values" (list $value)) }}
{{- end }}
{{- $matches := true }}
{{- range $terms }}
{{- $exists := hasKey $labels .key }}
{{- $isIn := and $exists (has (get $labels .key) (.values | default list)) }}
{{- $matches = and $matches (get (dict "In" $isIn "NotIn" (not $isIn) "Exists" $exists "DoesNotExist" (not $exists)) .operator) }}
{{- end }}
{{- if $matches }}true{{ end }}
{{- end }}

{{- /*
Takes the root and the kind of a flag --listen-KIND-urls, as a regular expression. Returns the
further ports that extraArgs and extraEnvVars give it, as items of a policy's `ports`.
*/}}
{{- define "quorate.extraPorts" -}}
{{- $v := (first .).Values }}
{{- $settings := join " " $v.extraArgs }}
{{- range $v.extraEnvVars }}
{{- $settings = printf "%s %s=%v" $settings (lower .name | replace "_" "-") .value }}
{{- end }}
{{- $urls := regexFindAll (printf `-listen-%s-urls=(, +|\S)+` (last .)) $settings -1 | join " " }}
{{- $usual := list $v.service.port $v.service.peerPort $v.service.metricsPort | toStrings }}
{{- range regexFindAll `:\d+([, ]|$)` $urls -1 }}
{{- $port := trimAll ":, " . }}
{{- if not (has $port $usual) }}, {port: {{ $port }}}{{ end }}
{{- end }}
{{- end }}
