{{- /* Refuses what values.schema.json cannot express. A check with lookup passes if it sees no cluster. */ -}}
{{- $name := include "spirula.fullname" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $replicas := int .Values.replicas -}}
{{- $disks := int .Values.disks.count -}}
{{- $claims := include "spirula.claims" . | splitList " " | compact -}}
{{- $servers := include "spirula.servers" . | fromJsonArray -}}

{{- /* The layout. These are the rules of the classes Layout and LayoutChoice. */ -}}
{{- $layout := include "spirula.layout" . -}}
{{- if not (regexMatch "^(auto|copies=[123]|([2-9]|1[0-6])\\+[2-8])$" $layout) -}}
  {{- fail (printf "%q is no layout: give auto, copies=1 to copies=3, or a code from 2+2 to 16+8" $layout) -}}
{{- end -}}
{{- $m := regexFind "[0-9]$" $layout | default "2" | atoi -}}
{{- if hasPrefix "copies=" $layout -}}
  {{- $m = sub $m 1 -}}
{{- else if and $replicas (ne $layout "auto") -}}
  {{- $shards := add (regexFind "^[0-9]+" $layout) $m -}}
  {{- $perPod := min $disks $m -}}
  {{- if lt (ternary $disks (mul $replicas $perPod) (eq (int $replicas) 1)) $shards -}}
    {{- $pods := div (add $shards $perPod -1) $perPod -}}
    {{- fail (printf "layout %s needs at least %d replicas, or one pod with a disks.count of %d" $layout $pods $shards) -}}
  {{- end -}}
  {{- if gt $replicas 1 -}}
    {{- $m = div $m (div (add $shards $replicas -1) $replicas) | max 2 -}}
  {{- end -}}
{{- end -}}
{{- with (lookup "v1" "ConfigMap" $namespace $name).data -}}
  {{- if and .layout $claims (ne .layout $layout) -}}
    {{- fail (printf "the cluster's layout is %s, not %s: see 'Changing the layout' in the guide" .layout $layout) -}}
  {{- end -}}
{{- end -}}

{{- /* The memory. This is the rule of the class HostMemory. */ -}}
{{- $neededMiB := add 384 (mul 96 $disks) -}}
{{- if lt (include "spirula.bytes" .Values.resources.limits.memory | int64) (mul $neededMiB 0x100000) -}}
  {{- fail (printf "resources.limits.memory must be at least %dMi for a disks.count of %d" $neededMiB $disks) -}}
{{- end -}}
{{- with (.Values.resources.requests | default dict).memory -}}
  {{- $limit := include "spirula.bytes" $.Values.resources.limits.memory | int64 -}}
  {{- if gt (include "spirula.bytes" . | int64) $limit -}}
    {{- fail "resources.requests.memory must not exceed resources.limits.memory: raise the limit, too" -}}
  {{- end -}}
{{- end -}}

{{- /* Values that would have no effect. */ -}}
{{- with .Values.ingress -}}
  {{- range $port, $ingress := pick . "s3" "console" -}}
    {{- if and (not .host) (or .tlsSecret .annotations .virtualHostedBuckets) -}}
      {{- fail (printf "the values under ingress.%s need ingress.%[1]s.host" $port) -}}
    {{- end -}}
  {{- end -}}
  {{- if and .className (not .s3.host) (not .console.host) -}}
    {{- fail "ingress.className needs ingress.s3.host or ingress.console.host" -}}
  {{- end -}}
  {{- if and .s3.host (eq .s3.host .console.host) -}}
    {{- fail "ingress.s3.host and ingress.console.host must differ" -}}
  {{- end -}}
{{- end -}}
{{- with .Values.networkPolicy -}}
  {{- $hasOwnS3From := and .s3From (ne (toJson .s3From) `[{"podSelector":{}}]`) -}}
  {{- if and (not .enabled) (or $hasOwnS3From .consoleFrom .radosFrom .metricsFrom) -}}
    {{- fail "the lists under networkPolicy need networkPolicy.enabled" -}}
  {{- end -}}
{{- end -}}
{{- if and .Values.metrics.serviceMonitor.labels (not .Values.metrics.serviceMonitor.enabled) -}}
  {{- fail "metrics.serviceMonitor.labels needs metrics.serviceMonitor.enabled" -}}
{{- end -}}
{{- if and (not .Values.wrappingKey.existingSecret) (ne (join "," .Values.wrappingKey.keys) "wrapping-key") -}}
  {{- fail "wrappingKey.keys needs wrappingKey.existingSecret" -}}
{{- end -}}
{{- if eq (int .Values.service.port) (int .Values.service.consolePort) -}}
  {{- fail "service.port and service.consolePort must differ" -}}
{{- end -}}
{{- range $label, $_ := include "spirula.selectorLabels" . | fromYaml -}}
  {{- if hasKey ($.Values.podLabels | default dict) $label -}}
    {{- fail (printf "podLabels cannot set %s, which selects the pods" $label) -}}
  {{- end -}}
{{- end -}}

{{- if not (kindIs "string" (print "name: " $name | fromYaml).name) -}}
  {{- fail (printf "fullnameOverride cannot be %q, which YAML does not read as text" $name) -}}
{{- end -}}

{{- /* The keys. A parent chart may create the Secret in the same release. */ -}}
{{- $secretName := include "spirula.secretName" . -}}
{{- with lookup "v1" "Secret" $namespace $secretName -}}
  {{- $data := .data | default dict -}}
  {{- range list "cluster-secret" "access-key" "secret-key" -}}
    {{- if not (get $data .) }}{{ fail (printf "the Secret %s lacks the key %s" $secretName .) }}{{ end -}}
  {{- end -}}
  {{- if lt (get $data "cluster-secret" | b64dec | trim | len) 32 -}}
    {{- fail (printf "cluster-secret in the Secret %s needs at least 32 characters" $secretName) -}}
  {{- end -}}
{{- else -}}
  {{- if and .Values.existingSecret .Chart.IsRoot (include "spirula.seesCluster" .) -}}
    {{- fail (printf "existingSecret: the namespace %s has no Secret %s" $namespace $secretName) -}}
  {{- else if and $claims (not .Values.existingSecret) -}}
    {{- fail (printf "the cluster's claims exist, but not its Secret %s: restore that, or set existingSecret" $name) -}}
  {{- end -}}
{{- end -}}

{{- /* The disks. */ -}}
{{- if lt (include "spirula.bytes" .Values.disks.size | int64) 500000000 -}}
  {{- fail "disks.size must be at least 500M, because a monitor and an OSD need space for themselves" -}}
{{- end -}}
{{- range $claims -}}
  {{- if ge (regexFind "[0-9]+" . | atoi) $disks -}}
    {{- fail (printf "disks.count=%d leaves out the claim %s: see 'Changing the disks' in the guide" $disks .) -}}
  {{- end -}}
{{- end -}}
{{- $set := lookup "apps/v1" "StatefulSet" $namespace $name -}}
{{- with $set -}}
  {{- $claim := (first .spec.volumeClaimTemplates).spec -}}
  {{- $class := hasKey $claim "storageClassName" | ternary ($claim.storageClassName | default "-") "" -}}
  {{- $size := $claim.resources.requests.storage -}}
  {{- $isSameSize := eq (include "spirula.bytes" $size) (include "spirula.bytes" $.Values.disks.size) -}}
  {{- if not (and $isSameSize (eq (len .spec.volumeClaimTemplates) $disks) (eq $class $.Values.disks.storageClass)) -}}
    {{- $has := printf "count=%d, size=%s, storageClass=%q" (len .spec.volumeClaimTemplates) $size $class -}}
    {{- fail (printf "an upgrade cannot change disks from %s: see 'Changing the disks' in the guide" $has) -}}
  {{- end -}}
{{- end -}}

{{- /* A running pod would stop for a Secret that is not there. A first installation may wait for one. */ -}}
{{- range $value := list "tls" "wrappingKey" -}}
  {{- $secret := (get $.Values $value).existingSecret -}}
  {{- if and $secret $.Chart.IsRoot (dig "status" "readyReplicas" 0 $set) -}}
    {{- if not (lookup "v1" "Secret" $namespace $secret) -}}
      {{- fail (printf "%s.existingSecret: the namespace %s has no Secret %s" $value $namespace $secret) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- $provisioning := include "spirula.provisioning" . | fromJson -}}
{{- range $secret, $keys := $provisioning.secrets -}}
  {{- if and $.Chart.IsRoot (dig "status" "readyReplicas" 0 $set) -}}
    {{- $data := (lookup "v1" "Secret" $namespace $secret).data | default dict -}}
    {{- range $keys -}}
      {{- if not (get $data .) -}}
        {{- fail (printf "provisioning: the namespace %s has no Secret %s with the key %s" $namespace $secret .) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- if gt (len $provisioning.text) 200000 -}}
  {{- fail "provisioning has more than the 200000 bytes that fit into an annotation: use 'radosgw-admin provision'" -}}
{{- end -}}
{{- range $section, $options := .Values.config -}}
  {{- range $option, $_ := $options -}}
    {{- if and $provisioning.text (regexMatch "^rgw.provision.file$" $option) -}}
      {{- fail (printf "config.%s.%s is also set by the values under provisioning" $section $option) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- /*
A rolling update starts with the highest pod, even if a lower one is down. That is refused if it pauses a cluster that
serves, and that otherwise would not pause. A pod that an unfinished update has broken does not count, because only
another update can repair it.
*/ -}}
{{- $restarts := ne (dig "metadata" "annotations" "checksum/pod-template" "" $set) (include "spirula.podChecksum" .) -}}
{{- $isRedundant := and (ge $m 2) (ge (len $servers) 3) -}}
{{- if and $restarts $isRedundant $replicas (dig "status" "readyReplicas" 0 $set) (not .Values.allowPause) -}}
  {{- $first := sub (min $replicas $set.spec.replicas) 1 -}}
  {{- $isUpdating := ne $set.status.currentRevision $set.status.updateRevision -}}
  {{- $down := list -}}
  {{- range $server := $servers -}}
    {{- $ordinal := regexFind "[0-9]+$" $server | atoi -}}
    {{- $isDown := or (lt $ordinal $first) (ge $ordinal $replicas) -}}
    {{- with and (lt $ordinal $first) (lookup "v1" "Pod" $namespace $server) -}}
      {{- $isDeleted := .metadata.deletionTimestamp -}}
      {{- range .status.conditions -}}
        {{- if and (eq .type "Ready") (eq .status "True") (not $isDeleted) }}{{ $isDown = false }}{{ end -}}
      {{- end -}}
      {{- if and $isUpdating (eq (get .metadata.labels "controller-revision-hash") $set.status.updateRevision) -}}
        {{- $isDown = false -}}
      {{- end -}}
    {{- end -}}
    {{- if $isDown }}{{ $down = append $down $server }}{{ end -}}
  {{- end -}}
  {{- if ge (len $down) (sub $m 1) -}}
    {{- $reason := printf "restarting %s-%d without %s would pause the cluster" $name $first (join ", " $down) -}}
    {{- fail (print $reason ": upgrade when all pods are ready, or set allowPause=true") -}}
  {{- end -}}
{{- end -}}
