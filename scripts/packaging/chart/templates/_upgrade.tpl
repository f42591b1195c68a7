{{- /*
Takes the root, an API version, a kind and a name. Returns the live object as JSON, or {}. Under
`helm template`, and so under Argo CD, it finds nothing.
*/}}
{{- define "quorate.lookup" -}}
{{ lookup (index . 1) (index . 2) (first .).Release.Namespace (last .) | toJson }}
{{- end }}

{{- define "quorate.liveStatefulSet" -}}
{{ include "quorate.lookup" (list . "apps/v1" "StatefulSet" (include "quorate.fullname" .)) }}
{{- end }}

{{- /* Takes the root and a pod's number. Empty unless that pod's PVC exists. */}}
{{- define "quorate.hasClaim" -}}
{{- $name := printf "data-%s-%d" (include "quorate.fullname" (first .)) (last .) }}
{{- if include "quorate.lookup" (list (first .) "v1" "PersistentVolumeClaim" $name) | fromJson }}true{{ end }}
{{- end }}

{{- /* Takes the root and the live StatefulSet. Empty unless the upgrade changes the pod template. */}}
{{- define "quorate.changesPods" -}}
{{- $live := get ((last .).metadata.annotations | default dict) "checksum/pod" }}
{{- if ne $live (include "quorate.podChecksum" (first .)) }}true{{ end }}
{{- end }}

{{- /*
The changes that would take the installed cluster down, one message on each line. Without `lookup`,
fixed-names.yaml guards the names, scale-check.yaml guards replicaCount, and the readiness probe
stops a change of the URLs at the first pod.
*/}}
{{- define "quorate.upgradeMistakes" -}}
{{- $name := include "quorate.fullname" . }}
{{- if .Release.IsUpgrade }}
{{- with include "quorate.liveStatefulSet" . | fromJson }}
{{ include "quorate.parentMistakes" (list $ .) }}
{{- /* A degraded cluster may need exactly such a change, to revert an earlier one. */}}
{{- if eq (int .status.readyReplicas) (int .spec.replicas) }}
{{ include "quorate.urlMistakes" (list $ .) }}
{{- end }}
{{- end }}
{{- end }}

{{- if and .Release.IsUpgrade (int .Values.replicaCount) }}
{{- with (include "quorate.lookup" (list . "v1" "ConfigMap" (include "quorate.fixedNamesMap" .)) | fromJson).data }}
{{- if ne .fullname $name }}
The new name {{ $name }} would replace the cluster {{ .fullname }} with an empty one. Set fullnameOverride={{ .fullname }}.
{{- end }}
{{- end }}

{{- with include "quorate.liveStatefulSet" . | fromJson }}
{{- $installed := int .spec.replicas }}
{{- /* Kubernetes rejects these two as well, but Helm has changed the Services by then. */}}
{{- if ne (toYaml .spec.selector.matchLabels) (include "quorate.selector" $) }}
The Services would no longer select the pods. Set selectorLabels to {{ toJson .spec.selector.matchLabels }}.
{{- end }}
{{- if ne .spec.serviceName (include "quorate.headlessName" $) }}
The members would lose their DNS names. Set service.headlessName={{ .spec.serviceName }}.
{{- end }}

{{- with get (.metadata.annotations | default dict) "quorate/restore-job" }}
{{- $job := include "quorate.lookup" (list $ "batch/v1" "Job" .) | fromJson }}
{{- if and $job (not ($job.status).succeeded) }}
The restore Job {{ . }} has not succeeded, so the members could bootstrap an empty cluster. Wait for it, or check its logs. To start anyway, delete the Job.
{{- end }}
{{- end }}

{{- $isWhole := eq (int .status.readyReplicas) $installed }}
{{- if and (gt $installed 1) $isWhole }}
{{- $isForced := or (has "--force-new-cluster" $.Values.extraArgs) (has "--force-new-cluster=true" $.Values.extraArgs) }}
{{- range $.Values.extraEnvVars }}
{{- $isForced = or $isForced (and (eq .name "ETCD_FORCE_NEW_CLUSTER") (has (lower (.value | default "")) (list "1" "t" "true"))) }}
{{- end }}
{{- if $isForced }}
--force-new-cluster is for a cluster that has lost quorum, but all members are ready. Remove it.
{{- end }}
{{- end }}

{{- if or (not $isWhole) (lt (int $.Values.replicaCount) $installed) }}
{{ include "quorate.quorumMistakes" (list $ .) }}
{{- end }}
{{- end }}

{{- end }}
{{- end }}

{{- /*
Takes the root and the live StatefulSet. Version 0.2.0 could override the template that names a
parent's objects. They now get their own names back, and Helm deletes the former ones.
*/}}
{{- define "quorate.parentMistakes" -}}
{{- $root := first . }}
{{- $set := last . }}
{{- $args := (first $set.spec.template.spec.containers).args | default list | join " " }}
{{- $isFirstChart := and (contains "--bootstrap-expect=" $args) (not (hasKey ($set.metadata.annotations | default dict) "checksum/pod")) }}
{{- if and $isFirstChart (contains "/charts/" $root.Template.BasePath) }}
The installed chart has version 0.2.0, so this upgrade may delete the parent's PVCs. Upgrade to chart 0.9.0 first, as its docs/upgrade.md describes.
{{- end }}
{{- end }}

{{- /*
Takes the root and the live StatefulSet. The member list keeps the peer URLs, and only a sole member
updates its own. An empty pod joins with its own client settings, so the others must have them too.
*/}}
{{- define "quorate.urlMistakes" -}}
{{- $root := first . }}
{{- $v := $root.Values }}
{{- $count := int $v.replicaCount }}
{{- $installed := int (last .).spec.replicas }}
{{- $wanted := concat (include "quorate.flags" $root | splitList "\n") $v.extraArgs }}

{{- range (first (last .).spec.template.spec.containers).args }}
{{- if has . $wanted }}
{{- else if regexMatch `^--listen-peer-urls=https?://0\.0\.0\.0:\d+$` . }}
{{- $hasPeers := gt (max $installed $count) 1 }}
{{- if not $installed }}{{ $hasPeers = include "quorate.hasClaim" (list $root 1) }}{{ end }}
{{- if $hasPeers }}
auth.peerTls.enabled and service.peerPort cannot change with several members: they run with {{ . }}. Restrict the peer port with networkPolicy.enabled, or restore into a new release.
{{- end }}
{{- else if and $installed (regexMatch `^--(listen-client-urls=https?://0\.0\.0\.0:\d+|client-cert-auth)$` .) }}
{{- if and (gt $count 1) (not $v.persistence.enabled) }}
Without volumes, auth.tls and service.port cannot change: an empty pod could not join members that run with {{ . }}. Install a new release.
{{- else if gt $count $installed }}
New pods could not join members that run with {{ . }}. Change auth.tls or service.port first, and then raise replicaCount.
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
Takes the root and the live StatefulSet. A removed member exits, so a surplus pod that is ready is
still a member. scale-check.yaml asks about the others. If the template changes, Kubernetes stops
the last remaining pod, even while another one is down. The other ready pods must be a quorum.
A running pod that is not ready may vote, because the readiness probe holds a restarted member back.
But a working quorum always has a ready pod. Without one, the upgrade passes: it may be the repair.
*/}}
{{- define "quorate.quorumMistakes" -}}
{{- $root := first . }}
{{- $set := last . }}
{{- $name := include "quorate.fullname" $root }}
{{- $count := int $root.Values.replicaCount }}
{{- $installed := int $set.spec.replicas }}

{{- $staying := list }}
{{- $down := list }}
{{- $running := list }}
{{- $surplus := list }}
{{- range $number := until $installed }}
{{- $podName := printf "%s-%d" $name $number }}
{{- $pod := include "quorate.lookup" (list $root "v1" "Pod" $podName) | fromJson }}
{{- $isReady := false }}
{{- range ($pod.status).conditions }}
{{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp)) }}
{{- end }}
{{- $isRunning := and (eq (toString ($pod.status).phase) "Running") (not ($pod.metadata).deletionTimestamp) }}
{{- range ($pod.status).containerStatuses }}
{{- if and (eq .name "quorate") (not (hasKey .state "running")) }}{{ $isRunning = false }}{{ end }}
{{- end }}
{{- if and (lt $number $count) (or $isReady $isRunning) }}{{ $running = append $running $podName }}{{ end }}
{{- if ge $number $count }}{{ if $isReady }}{{ $surplus = append $surplus $podName }}{{ end }}
{{- else if $isReady }}{{ $staying = append $staying $podName }}
{{- else }}{{ $down = append $down $podName }}
{{- end }}
{{- end }}

{{- $quorum := add1 (div (add (len $staying) (len $down)) 2) }}
{{- $last := printf "%s-%d" $name (sub $count 1) }}
{{- $restartsLast := and (include "quorate.changesPods" .) (ne (toString ($set.spec.updateStrategy).type) "OnDelete") (has $last $running) }}
{{- $hasQuorum := and $staying (ge (len $running) $quorum) }}
{{- if $surplus }}
replicaCount={{ $count }} would stop members that count for quorum. Run `quoratectl member remove` for {{ join " and " $surplus }} first, and wait until those pods are no longer ready.
{{- else if and $restartsLast (ge $count 3) $hasQuorum (lt (len (without $staying $last)) $quorum) }}
Restarting {{ $last }} would break quorum. Wait for {{ without $down $last | join " and " }} to become ready, or see "Update a degraded cluster" in docs/helm.md.
{{- if include "quorate.hasClaim" (list $root $installed) }} If {{ $name }}-{{ $installed }} is still a member, raise replicaCount instead: the hook remove-members-first rejects a member without a pod.{{ end }}
{{- end }}
{{- end }}
