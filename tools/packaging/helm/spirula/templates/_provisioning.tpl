{{/*
Returns JSON with the provisioning file as "text", and the keys that it needs of each Secret as "secrets". The file
refers to the path at which the pods mount such a key, in place of each secretKeyRef.
*/}}
{{- define "spirula.provisioning" -}}
{{- $file := .Values.provisioning | default dict | deepCopy -}}
{{- $secrets := dict -}}
{{- range $user := $file.users -}}
  {{- range $key := get $user "keys" | default list -}}
    {{- range $half := list "access_key" "secret_key" -}}
      {{- with and (kindIs "map" (get $key $half)) (get $key $half).secretKeyRef -}}
        {{- $_ := set $secrets .name (append (get $secrets .name | default list) .key | uniq) -}}
        {{- $_ := set $key $half (dict "file" (printf "secrets/%s/%s" .name .key)) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- dict "text" (empty $file | ternary "" (toYaml $file)) "secrets" $secrets | toJson -}}
{{- end }}
