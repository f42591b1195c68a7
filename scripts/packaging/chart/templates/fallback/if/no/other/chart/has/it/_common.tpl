{{- /*
APISIX calls this template of its former etcd chart to find the secret with root's password.

All charts of a release share their templates, and of two with one name, Helm keeps the one whose
path has fewer folders. This file lies so deep that a parent's own definition, or its library's, wins.
*/}}
{{- define "common.names.fullname" -}}
{{ include "quorate.fullname" . }}
{{- end }}
