{{- /*
Creates the pools, the file system and the users of ceph-csi. The Job is no hook, because Helm would wait for it, and so
fail an upgrade that has to repair the cluster. A Job cannot be changed, so each revision and template gets a new one.
*/ -}}
{{- define "spirula.csiSetupPod" -}}
{{- $name := include "spirula.fullname" . -}}
metadata:
  labels:
    {{- include "spirula.labels" . | nindent 4 }}
    app.kubernetes.io/component: csi-setup
spec:
  {{- include "spirula.podDefaults" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: setup
      {{- include "spirula.containerDefaults" . | nindent 6 }}
      args:
        - spirula
        - setup-csi
        - --peers=file:/etc/spirula/config/peers
        - --wait=1h
        {{- range $driver, $values := .Values.csi }}
        {{- if .enabled }}
        - --{{ $driver }}
        {{- end }}
        {{- end }}
      env:
        - name: SPIRULA_CLUSTER_SECRET
          valueFrom: {secretKeyRef: {name: {{ include "spirula.secretName" . | quote }}, key: cluster-secret}}
        {{- range $driver, $values := .Values.csi }}
        {{- if .enabled }}
        - name: CSI_{{ upper $driver }}_USER_ID
          valueFrom: {secretKeyRef: {name: {{ $name }}-csi-{{ $driver }}, key: userID}}
        - name: CSI_{{ upper $driver }}_USER_KEY
          valueFrom: {secretKeyRef: {name: {{ $name }}-csi-{{ $driver }}, key: userKey}}
        {{- end }}
        {{- end }}
      resources:
        requests: {cpu: 50m}
        limits: {memory: 256Mi}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: config, mountPath: /etc/spirula/config, readOnly: true}
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: config, configMap: {name: {{ $name }}}}
{{- end }}

{{- if or .Values.csi.rbd.enabled .Values.csi.cephfs.enabled -}}
{{- $pod := include "spirula.csiSetupPod" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "spirula.fullname" . }}-csi-{{ print .Release.Revision $pod | sha256sum | trunc 8 }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "spirula.labels" . | nindent 4 }}
    app.kubernetes.io/component: csi-setup
spec:
  backoffLimit: 3
  template: {{- $pod | nindent 4 }}
{{- end }}
