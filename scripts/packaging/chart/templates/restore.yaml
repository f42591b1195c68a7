{{- if .Values.restore.from }}
{{- $name := include "quorate.fullname" . -}}
# The StatefulSet takes this claim for its first pod.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations: {{- merge (dict "helm.sh/resource-policy" "keep") .Values.persistence.annotations | toYaml | nindent 4 }}
spec: {{- include "quorate.claim" . | nindent 2 }}
---
# Its pod lacks the members' labels, so that no service leads to it.
apiVersion: batch/v1
kind: Job
metadata:
  # Kubernetes refuses to change a job, so each try gets a new one.
  name: {{ printf "%s-restore-%d" (trunc 45 $name | trimSuffix "-") .Release.Revision }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      {{- include "quorate.pod" . | nindent 6 }}
      containers:
        - name: restore
          {{- include "quorate.container" . | nindent 10 }}
          {{- with .Values.extraEnvVars }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          command: [quoratectl, snapshot, restore]
          args:
            - {{ quote .Values.restore.from }}
            - --data-dir=/var/lib/quorate/data
            {{- with .Values.restore.point }}
            - {{ print "--point=" . | quote }}
            {{- end }}
            {{- if .Values.restore.identitySecret }}
            - --identity=/run/secrets/identity/key.txt
            {{- end }}
            {{- with .Values.restore.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            {{- if .Values.restore.identitySecret }}
            - {name: identity, mountPath: /run/secrets/identity, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-{{ $name }}-0}
        {{- with .Values.restore.identitySecret }}
        - name: identity
          secret: {secretName: {{ quote . }}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
