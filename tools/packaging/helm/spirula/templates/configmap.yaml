apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "spirula.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spirula.labels" . | nindent 4 }}
data:
  # The servers read this list again while they run.
  peers: |
    {{- range include "spirula.servers" . | fromJsonArray }}
    {{ . }}.{{ $.Release.Namespace }}.svc
    {{- end }}
  layout: {{ include "spirula.layout" . | quote }}
  ceph.conf: | {{- include "spirula.cephConf" . | trim | nindent 4 }}
