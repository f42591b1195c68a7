{{- include "quorate.settle" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.headlessName" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  # The members find each other through this name, so it must list them before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - {name: {{ .Values.service.clientPortNameOverride | default "client" }}, port: {{ .Values.service.port }}}
    - {name: {{ .Values.service.peerPortNameOverride | default "peer" }}, port: {{ .Values.service.peerPort }}}
    - {name: {{ .Values.service.metricsPortNameOverride | default "metrics" }}, port: {{ .Values.service.metricsPort }}}
---
# Clients use this service. It leads only to members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.fullname" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if and (eq .Values.service.type "LoadBalancer") .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson .Values.service.loadBalancerSourceRanges }}
  {{- end }}
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - name: {{ .Values.service.clientPortNameOverride | default "client" }}
      port: {{ .Values.service.port }}
      targetPort: client  # by name, so that it also fits the old pods while the number changes
      {{- if and (ne .Values.service.type "ClusterIP") .Values.service.nodePorts.clientPort }}
      nodePort: {{ int .Values.service.nodePorts.clientPort }}
      {{- end }}
