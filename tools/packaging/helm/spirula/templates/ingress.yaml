{{- range $port := list "s3" "console" }}
{{- $ingress := get $.Values.ingress $port }}
{{- if $ingress.host }}
{{- $hosts := list $ingress.host }}
{{- if $ingress.virtualHostedBuckets }}{{ $hosts = append $hosts (print "*." $ingress.host) }}{{ end }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "spirula.fullname" $ }}-{{ $port }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "spirula.labels" $ | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $.Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - {secretName: {{ quote . }}, hosts: {{ toJson $hosts }}}
  {{- end }}
  rules:
    {{- range $hosts }}
    - host: {{ quote . }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ include "spirula.fullname" $ }}, port: {name: {{ $port }}}}
    {{- end }}
{{- end }}
{{- end }}
