{{- /*
The chart generates keys only if it sees that the cluster has none. The Secret is a hook and so no part of the release:
no upgrade, rollback or uninstallation touches it.
*/ -}}
{{- $name := include "spirula.fullname" . -}}
{{- if .Values.existingSecret -}}
{{- else if not (include "spirula.seesCluster" .) -}}
# This rendering cannot see the cluster, so it generates no keys: they would replace those of the last rendering.
# Create the Secret {{ $name }} with cluster-secret, access-key and secret-key, or set existingSecret.
{{- else if not (lookup "v1" "Secret" .Release.Namespace $name) -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spirula.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-10"
    helm.sh/resource-policy: keep
data:
  cluster-secret: {{ randAlphaNum 48 | b64enc }}
  access-key: {{ randAlphaNum 20 | upper | b64enc }}
  secret-key: {{ randAlphaNum 40 | b64enc }}
{{- end }}
