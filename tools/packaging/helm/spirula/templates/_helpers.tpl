{{/*
The name of the StatefulSet, and the prefix of all other names. It ends in "spirula", so it never equals the name of
another release's pod. A release name that is too long or no DNS label is cut, and a hash keeps it unique.
*/}}
{{- define "spirula.fullname" -}}
{{- $name := .Release.Name -}}
{{- if not (regexMatch "(^|-)spirula$" $name) }}{{ $name = print $name "-spirula" }}{{ end -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,47}$" $name) -}}
  {{- $label := regexReplaceAll "^([0-9])" (replace "." "-" .Release.Name) "r${1}" | trunc 31 -}}
  {{- $name = printf "%s-%s-spirula" $label (sha256sum .Release.Name | trunc 8) -}}
{{- end -}}
{{- .Values.fullnameOverride | default $name -}}
{{- end }}

{{/* The labels that select the servers' pods. They never change, because the claim templates have them, too. */}}
{{- define "spirula.selectorLabels" -}}
app.kubernetes.io/name: spirula
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: server
{{- end }}

{{- define "spirula.labels" -}}
app.kubernetes.io/name: spirula
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "spirula-%s" .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end }}

{{- define "spirula.image" -}}
{{- with .Values.image -}}
{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end -}}
{{- end }}

{{- define "spirula.secretName" -}}
{{ .Values.existingSecret | default (include "spirula.fullname" .) }}
{{- end }}

{{- define "spirula.scheme" -}}
{{ if .Values.tls.existingSecret }}https{{ else }}http{{ end }}
{{- end }}

{{/* The fields that all pods of the chart share. With the next template, they meet Pod Security "restricted". */}}
{{- define "spirula.podDefaults" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ $field }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- define "spirula.containerDefaults" -}}
image: {{ include "spirula.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/*
Is not empty if lookup reaches a cluster. A list that comes from a cluster has a kind even if it has no items, and even
if the namespace does not exist yet.
*/}}
{{- define "spirula.seesCluster" -}}
{{ (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").kind | default "" }}
{{- end }}

{{/* The names of the release's claims that may hold data, separated by spaces. */}}
{{- define "spirula.claims" -}}
{{- $pattern := printf "^disk[0-9]+-%s-[0-9]+$" (include "spirula.fullname" .) -}}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items -}}
  {{- if and (regexMatch $pattern .metadata.name) (not .metadata.deletionTimestamp) .spec.volumeName -}}
    {{- print .metadata.name " " -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{/*
The names of the servers as a JSON list: the pods that run, and then those that only have claims. The others must know
of such a pod, because its volumes may hold the cluster.
*/}}
{{- define "spirula.servers" -}}
{{- $ordinals := until (int .Values.replicas) -}}
{{- $end := len $ordinals -}}
{{- range include "spirula.claims" . | splitList " " | compact -}}
  {{- $ordinals = append $ordinals (regexFind "[0-9]+$" . | atoi) -}}
  {{- $end = max $end (add1 (last $ordinals)) -}}
{{- end -}}
{{- $names := list -}}
{{- range until (int $end) -}}
  {{- if has . $ordinals }}{{ $names = append $names (printf "%s-%d" (include "spirula.fullname" $) .) }}{{ end -}}
{{- end -}}
{{- toJson $names -}}
{{- end }}

{{/* Converts a quantity of Kubernetes, such as 1.5Gi, to bytes. */}}
{{- define "spirula.bytes" -}}
{{- if kindIs "string" . -}}
  {{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 -}}
  {{- $units = merge $units (dict "Ki" 0x400 "Mi" 0x100000 "Gi" 0x40000000 "Ti" 0x10000000000 "Pi" 0x4000000000000) -}}
  {{- $_ := set $units "m" 1e-3 -}}
  {{- mulf (regexFind "^[0-9.]+" .) (get $units (regexFind "[A-Za-z]*$" .)) | ceil | int64 -}}
{{- else -}}
  {{- int64 . -}}
{{- end -}}
{{- end }}

{{/* The options for the daemons: the value "config", and what follows from other values. */}}
{{- define "spirula.cephConf" -}}
{{- $derived := dict -}}
{{- with .Values.ingress -}}
  {{- if .s3.virtualHostedBuckets }}{{ $_ := set $derived "rgw_dns_name" .s3.host }}{{ end -}}
  {{- if .s3.host -}}
    {{- $scheme := empty .s3.tlsSecret | ternary "http://" "https://" -}}
    {{- $_ := set $derived "mgr/dashboard/s3_public_url" (print $scheme .s3.host) -}}
  {{- end -}}
  {{- with .trustedProxies -}}
    {{- $_ := set $derived "rgw_trusted_proxies" (concat (list "127.0.0.0/8" "::1/128") . | join ",") -}}
    {{- $_ := set $derived "rgw_trust_forwarded_https" true -}}
    {{- $_ := set $derived "rgw_remote_addr_param" "HTTP_X_FORWARDED_FOR" -}}
  {{- end -}}
{{- end -}}
{{- if or .Values.metrics.enabled .Values.metrics.serviceMonitor.enabled -}}
  {{- $_ := set $derived "mgr/prometheus/always_on" true -}}
  {{- $_ := set $derived "exporter_addr" "0.0.0.0" -}}
  {{- $_ := set $derived "exporter_http_port" 9283 -}}
{{- end -}}
{{- range $section, $options := .Values.config -}}
  {{- range $option, $_ := $options -}}
    {{- if hasKey $derived (regexReplaceAll "[- ]" $option "_") -}}
      {{- fail (printf "config.%s.%s is also set by the values under ingress or metrics" $section $option) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- range $section, $options := merge (dict "global" $derived) (.Values.config | default dict | deepCopy) }}
[{{ $section }}]
{{- range $option, $value := $options }}
{{- /* Helm would print a million as 1e+06, and an unescaped # or ; would start a comment. */}}
{{ $option }} = {{ regexReplaceAll "[#;\\\\]" (kindIs "string" $value | ternary $value (toJson $value)) "\\${0}" }}
{{- end }}
{{- end }}
{{- end }}

{{/* The layout. The default keeps the one that an installed cluster has pinned. */}}
{{- define "spirula.layout" -}}
{{- $stored := dig "data" "layout" "" (lookup "v1" "ConfigMap" .Release.Namespace (include "spirula.fullname" .)) -}}
{{- if and (eq .Values.layout "auto") $stored (include "spirula.claims" . | trim) -}}
  {{- $stored -}}
{{- else -}}
  {{- .Values.layout -}}
{{- end -}}
{{- end -}}
