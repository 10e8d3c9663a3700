{{- $name := include "spirula.fullname" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spirula.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "spirula.selectorLabels" . | nindent 4 }}
  ports:
    {{- $scheme := include "spirula.scheme" . }}
    - {name: s3, port: {{ int .Values.service.port }}, targetPort: s3, appProtocol: {{ $scheme }}}
    - {name: console, port: {{ int .Values.service.consolePort }}, targetPort: console, appProtocol: {{ $scheme }}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "spirula.labels" . | nindent 4 }}
    app.kubernetes.io/component: headless
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "spirula.selectorLabels" . | nindent 4 }}
  ports:
    - {name: metrics, port: 9283, targetPort: metrics}
{{- range include "spirula.servers" . | fromJsonArray }}
---
# The pod's monitors announce this Service's address, which outlasts the pod: mounted clients know only addresses.
apiVersion: v1
kind: Service
metadata:
  name: {{ . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "spirula.labels" $ | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector:
    {{- include "spirula.selectorLabels" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ . }}
  ports:
    {{- range until 8 }}
    - {name: tcp-mon{{ . }}, port: {{ add 7482 . }}}
    {{- end }}
    - {name: probes, port: 7490}
{{- end }}
