{{- /*
The changes that would take the installed cluster down, one sentence on each line. `lookup` finds
nothing under `helm template`. There, fixed-names.yaml guards the names, and the readiness probe
stops a change of the peer URLs at the first pod.
*/}}
{{- define "quorate.upgradeMistakes" -}}
{{- $name := include "quorate.fullname" . }}
{{- $count := int .Values.replicaCount }}
{{- if and .Release.IsUpgrade $count }}

{{- with (lookup "v1" "ConfigMap" .Release.Namespace (include "quorate.fixedNamesMap" .)).data }}
{{- if ne .fullname $name }}
The new name {{ $name }} would replace the cluster {{ .fullname }} with an empty one. Set fullnameOverride={{ .fullname }}.
{{- end }}
{{- end }}

{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $installed := int .spec.replicas }}
{{- /* Kubernetes refuses these two as well, but Helm has changed the services by then. */}}
{{- if ne (toYaml .spec.selector.matchLabels) (include "quorate.selector" $) }}
The services would lose the pods. Set selectorLabels to {{ toJson .spec.selector.matchLabels }}.
{{- end }}
{{- if ne .spec.serviceName (include "quorate.headlessName" $) }}
The members would lose their DNS names. Set service.headlessName={{ .spec.serviceName }}.
{{- end }}

{{- /* A cluster that is not whole may need exactly such a change, to undo an earlier one. */}}
{{- if and (gt $installed 1) (eq (int .status.readyReplicas) $installed) }}
{{- $listen := printf "--listen-peer-urls=%s://0.0.0.0:%v" (include "quorate.peerScheme" $) $.Values.service.peerPort }}
{{- $args := (first .spec.template.spec.containers).args | default list }}
{{- range $args }}
{{- if and (regexMatch `^--listen-peer-urls=https?://0\.0\.0\.0:\d+$` .) (not (has $listen $args)) (not (has . $.Values.extraArgs)) }}
auth.peerTls.enabled and service.peerPort cannot change: the members dial each other as in {{ . }}. Close the peer port with networkPolicy.enabled, or restore into a new release.
{{- end }}
{{- end }}
{{- if or (has "--force-new-cluster" $.Values.extraArgs) (has "--force-new-cluster=true" $.Values.extraArgs) }}
--force-new-cluster is for a cluster that has lost its majority, but all members are ready. Remove it.
{{- end }}
{{- end }}

{{- /* A removed member exits, so a pod that is ready still votes. */}}
{{- $voters := list }}
{{- range untilStep $count (max $count $installed | int) 1 }}
{{- $pod := printf "%s-%d" $name . }}
{{- range ((lookup "v1" "Pod" $.Release.Namespace $pod).status).conditions }}
{{- if and (eq .type "Ready") (eq .status "True") }}{{ $voters = append $voters $pod }}{{ end }}
{{- end }}
{{- end }}
{{- /* Below three members, the flags change, and the remaining pods restart. */}}
{{- if and $voters (or (lt $count 3) (ge (len $voters) $count)) }}
replicaCount={{ $count }} would end the quorum. Run `quoratectl member remove` for {{ join " and " $voters }} first, and wait until those pods are no longer ready.
{{- end }}
{{- end }}

{{- end }}
{{- end }}
