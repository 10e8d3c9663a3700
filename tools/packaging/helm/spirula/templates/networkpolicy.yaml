{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "spirula.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spirula.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "spirula.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  # Kubernetes always admits a pod's own node, and so the kubelet's probes.
  ingress:
    # The release's pods: the servers, the test and the jobs.
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: spirula, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
    {{- with .Values.networkPolicy.s3From }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{port: 7480}]
    {{- end }}
    {{- with .Values.networkPolicy.consoleFrom }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{port: 7481}]
    {{- end }}
    {{- with .Values.networkPolicy.radosFrom }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{port: 7482, endPort: 7489}, {port: 6800, endPort: 7300}]
    {{- end }}
    {{- with .Values.networkPolicy.metricsFrom }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{port: 9283}]
    {{- end }}
{{- end }}
