apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "spirula.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spirula.labels" . | nindent 4 }}
  annotations:
    # The next upgrade learns from this checksum whether it restarts the pods.
    checksum/pod-template: {{ include "spirula.podChecksum" . }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ include "spirula.fullname" . }}-headless
  # No pod is ready without a quorum, so none may wait for another.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {{- include "spirula.selectorLabels" . | nindent 6 }}
  template: {{- include "spirula.podTemplate" . | nindent 4 }}
  volumeClaimTemplates:
    {{- range until (int .Values.disks.count) }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: disk{{ . }}
        labels: {{- include "spirula.selectorLabels" $ | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        volumeMode: Filesystem
        {{- with $.Values.disks.storageClass }}
        storageClassName: {{ eq . "-" | ternary "" . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $.Values.disks.size }}
    {{- end }}
