{{/* The template of the servers' pods. It must not depend on replicas, so that growing restarts no pod. */}}
{{- define "spirula.podTemplate" -}}
{{- $name := include "spirula.fullname" . -}}
{{- $selector := include "spirula.selectorLabels" . | fromYaml -}}
{{- $disks := until (int .Values.disks.count) -}}
{{- $provisioning := include "spirula.provisioning" . | fromJson -}}
metadata:
  labels: {{- merge (deepCopy $selector) (.Values.podLabels | default dict) | toYaml | nindent 4 }}
  annotations:
    checksum/config: {{ include "spirula.cephConf" . | sha256sum }}
    {{- /* Unlike a ConfigMap, an annotation reaches only the pods that an upgrade has replaced. */}}
    {{- with $provisioning.text }}
    spirula/provisioning: {{ toJson . }}
    {{- end }}
    {{- with .Values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- include "spirula.podDefaults" . | nindent 2 }}
  terminationGracePeriodSeconds: 60
  {{- $affinity := .Values.affinity | default dict | deepCopy }}
  {{- if ne .Values.antiAffinity "none" }}
    {{- $rule := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
    {{- $kind := "requiredDuringSchedulingIgnoredDuringExecution" }}
    {{- if eq .Values.antiAffinity "soft" }}
      {{- $rule = dict "weight" 100 "podAffinityTerm" $rule }}
      {{- $kind = "preferredDuringSchedulingIgnoredDuringExecution" }}
    {{- end }}
    {{- $rules := $affinity.podAntiAffinity | default dict }}
    {{- $_ := set $affinity "podAntiAffinity" (set $rules $kind (append (get $rules $kind | default list) $rule)) }}
  {{- end }}
  {{- with $affinity }}
  affinity: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- range . }}
    - {{ merge (deepCopy .) (dict "labelSelector" (.labelSelector | default (dict "matchLabels" $selector))) | toJson }}
    {{- end }}
  {{- end }}
  containers:
    - name: spirula
      {{- include "spirula.containerDefaults" . | nindent 6 }}
      args:
        - server
        - --peers=file:/etc/spirula/config/peers
        - --conf=/etc/spirula/config/ceph.conf
        - --node=$(NODE_NAME)
        - --layout=$(LAYOUT)
        - --if-empty={{ .Values.ifEmpty }}
        {{- if $provisioning.text }}
        - --provision=/etc/spirula/provisioning/s3.yaml
        {{- end }}
        {{- if .Values.tls.existingSecret }}
        - --rgw-frontends
        - ssl_port=7480 ssl_certificate=/etc/spirula/tls/tls.crt ssl_private_key=/etc/spirula/tls/tls.key
        {{- else }}
        - --port=7480
        {{- end }}
        - --console-port=7481
        - --mon-port=7482
        - --probe-port=7490
        {{- range $disks }}
        - /var/lib/ceph/disk{{ . }}
        {{- end }}
      env:
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - name: LAYOUT
          valueFrom: {configMapKeyRef: {name: {{ $name }}, key: layout}}
        - name: SPIRULA_CLUSTER_SECRET
          valueFrom: {secretKeyRef: {name: {{ include "spirula.secretName" . | quote }}, key: cluster-secret}}
        {{- include "spirula.rootKeyVariables" . | nindent 8 }}
        - name: CEPH_CONF
          value: /var/lib/ceph/disk0/ceph.conf
        {{- if .Values.wrappingKey.existingSecret }}
        {{- $keys := list }}
        {{- range .Values.wrappingKey.keys }}
          {{- $keys = append $keys (eq . "none" | ternary . (print "file:/etc/spirula/wrapping-key/" .)) }}
        {{- end }}
        - name: SPIRULA_WRAPPING_KEY
          value: {{ join "," $keys }}
        {{- end }}
        {{- with .Values.extraEnv }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - {name: s3, containerPort: 7480}
        - {name: console, containerPort: 7481}
        - {name: probes, containerPort: 7490}
        - {name: metrics, containerPort: 9283}
      startupProbe:
        httpGet: {path: /livez, port: probes}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 150
      livenessProbe:
        httpGet: {path: /livez, port: probes}
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /readyz, port: probes}
        periodSeconds: 3
        timeoutSeconds: 5
        failureThreshold: 3
      lifecycle:
        # The pod serves on until every node has taken it out of the Service.
        preStop:
          exec: {command: [sleep, "5"]}
      resources: {{- toYaml .Values.resources | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: home, mountPath: /var/lib/ceph}
        {{- range $disks }}
        - {name: disk{{ . }}, mountPath: /var/lib/ceph/disk{{ . }}}
        {{- end }}
        - {name: config, mountPath: /etc/spirula/config, readOnly: true}
        {{- if .Values.tls.existingSecret }}
        - {name: tls, mountPath: /etc/spirula/tls, readOnly: true}
        {{- end }}
        {{- if .Values.wrappingKey.existingSecret }}
        - {name: wrapping-key, mountPath: /etc/spirula/wrapping-key, readOnly: true}
        {{- end }}
        {{- if $provisioning.text }}
        - {name: provisioning, mountPath: /etc/spirula/provisioning, readOnly: true}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: home, emptyDir: {}}
    - {name: config, configMap: {name: {{ $name }}}}
    {{- with .Values.tls.existingSecret }}
    - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 288}}
    {{- end }}
    {{- with .Values.wrappingKey.existingSecret }}
    - {name: wrapping-key, secret: {secretName: {{ quote . }}, defaultMode: 288}}
    {{- end }}
    {{- if $provisioning.text }}
    - name: provisioning
      projected:
        defaultMode: 288
        sources:
          - downwardAPI:
              items: [{path: s3.yaml, fieldRef: {fieldPath: "metadata.annotations['spirula/provisioning']"}}]
          {{- range $secret, $keys := $provisioning.secrets }}
          - secret:
              name: {{ quote $secret }}
              items:
                {{- range $keys }}
                - {key: {{ quote . }}, path: {{ printf "secrets/%s/%s" $secret . | quote }}}
                {{- end }}
          {{- end }}
    {{- end }}
    {{- with .Values.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}

{{- define "spirula.rootKeyVariables" -}}
- name: RGW_ACCESS_KEY
  valueFrom: {secretKeyRef: {name: {{ include "spirula.secretName" . | quote }}, key: access-key}}
- name: RGW_SECRET_KEY
  valueFrom: {secretKeyRef: {name: {{ include "spirula.secretName" . | quote }}, key: secret-key}}
{{- end }}

{{- define "spirula.podChecksum" -}}
{{ include "spirula.podTemplate" . | fromYaml | toJson | sha256sum }}
{{- end }}
