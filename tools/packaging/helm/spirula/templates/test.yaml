{{- $name := include "spirula.fullname" . -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "spirula.labels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    # The pod stays until the next test, because 'helm test --logs' reads its log afterwards.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "spirula.podDefaults" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: test
      {{- include "spirula.containerDefaults" . | nindent 6 }}
      args:
        - spirula
        - smoke-test
        - {{ include "spirula.scheme" . }}://{{ $name }}.{{ .Release.Namespace }}.svc:{{ int .Values.service.port }}
        {{- range include "spirula.servers" . | fromJsonArray }}
        - --ready=http://{{ . }}.{{ $.Release.Namespace }}.svc:7490
        {{- end }}
        {{- if .Values.tls.existingSecret }}
        # The certificate may only have a public name.
        - --no-verify-ssl
        {{- end }}
      env: {{- include "spirula.rootKeyVariables" . | nindent 8 }}
      resources:
        requests: {cpu: 10m}
        limits: {memory: 256Mi}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: tmp, emptyDir: {}}
