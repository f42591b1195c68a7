{{- /*
Argo CD has no `lookup`, and scale-check.yaml passes if it reaches no member or runs an earlier
release. So Kubernetes must reject a scale-down that breaks quorum at once. A ConfigMap can become
immutable, but never mutable again. Each size that would break quorum gets an immutable one, and the
present size gets a mutable one. A sync to such a size then fails in its first wave.

Helm goes on after such an error, and has the checks of _upgrade.tpl. So it gets none of these,
except in a namespace that it has yet to create. Its first upgrade then deletes them.
*/}}
{{- include "quorate.settle" . }}
{{- $count := int .Values.replicaCount }}
{{- if and .Release.IsInstall (not (include "quorate.lookup" (list . "v1" "ConfigMap" "kube-root-ca.crt") | fromJson)) }}
{{- range $size := untilStep 1 (add1 $count | int) 1 }}
{{- /* Below three members the flags change, so the remaining pods restart too. */}}
{{- if or (eq $size $count) (lt $size 3) (le (mul $size 2) $count) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.fullname" $ }}-remove-members-before-scaling-to-{{ $size }}
  labels: {{- include "quorate.labels" $ | nindent 4 }}
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
    argocd.argoproj.io/sync-options: PruneLast=true  # a failed sync must not prune the other guards
    quorate/help: To scale down to {{ $size }}, run `quoratectl member remove` for the other pods, and delete this ConfigMap.
immutable: {{ lt $size $count }}
{{- end }}
{{- end }}
{{- end }}
