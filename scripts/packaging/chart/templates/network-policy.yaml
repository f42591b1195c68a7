{{- include "quorate.settle" . -}}
{{- if include "quorate.hasNetworkPolicy" . -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "quorate.fullname" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Members also use each other's client port, to join.
    - from:
        - podSelector:
            matchLabels: {{- include "quorate.selector" . | nindent 14 }}
    - ports: [{port: metrics}{{ include "quorate.extraPorts" (list . "metrics") }}]
    - ports: [{port: client}{{ include "quorate.extraPorts" (list . "client(-http)?") }}]
      {{- if not .Values.networkPolicy.allowExternal }}
      from:
        - podSelector:
            matchLabels: {{ dict (printf "%s-client" (include "quorate.fullname" .)) "true" | toJson }}
      {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
