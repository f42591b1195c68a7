apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.headlessName" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  # The members find each other through this name, so it must list them before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.labels" . | nindent 4 }}
  ports:
    - {name: client, port: {{ .Values.service.port }}}
    - {name: peer, port: {{ .Values.service.peerPort }}}
    - {name: metrics, port: {{ .Values.service.metricsPort }}}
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
  selector: {{- include "quorate.labels" . | nindent 4 }}
  ports:
    - name: client
      port: {{ .Values.service.port }}
      {{- if and (ne .Values.service.type "ClusterIP") .Values.service.nodePorts.clientPort }}
      nodePort: {{ int .Values.service.nodePorts.clientPort }}
      {{- end }}
