{{- if .Values.metrics.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "spirula.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  {{- $labels := include "spirula.labels" . | fromYaml }}
  labels: {{- merge $labels (.Values.metrics.serviceMonitor.labels | default dict) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: spirula
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
      app.kubernetes.io/component: headless
  endpoints:
    - port: metrics
      honorLabels: true
      relabelings:
        # Ceph's alert rules and dashboards ask for this job.
        - {action: replace, targetLabel: job, replacement: ceph}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      # Without the leader's pod, the cluster's series continue when another monitor leads.
      metricRelabelings:
        {{- range list "instance" "pod" }}
        - action: replace
          sourceLabels: [__name__]
          regex: ceph_(cluster|daemon|health|mgr|mon_metadata|mon_quorum|num|osd|pg|pool|rbd|rgw_(up|cert|zone)).*
          targetLabel: {{ . }}
          replacement: ""
        {{- end }}
{{- end }}
