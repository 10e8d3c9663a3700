{{- if .Values.podDisruptionBudget.enabled -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "spirula.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spirula.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "spirula.selectorLabels" . | nindent 6 }}
{{- end }}
