{{/* The variables of the server. */}}
{{- define "registrar.settings" -}}
{{- $values := .Values }}
{{- $settings := dict
  "REGISTRAR_LISTEN" "0.0.0.0:8081"
  "REGISTRAR_ACCESS" $values.auth.access
  "REGISTRAR_COMPATIBILITY_LEVEL" $values.compatibility.default
  "REGISTRAR_SCHEMA_TYPES" (join "," $values.formats) }}
{{- if $values.table.name }}
  {{- $_ := set $settings "REGISTRAR_TABLE" $values.table.name }}
  {{- $_ := set $settings "REGISTRAR_REGION" (required "table.region must name the region of the table" $values.table.region) }}
{{- else }}
  {{- $_ := set $settings "REGISTRAR_DATA" "/var/lib/registrar/registrar-data" }}
{{- end }}
{{- if $values.auth.usersSecret }}{{ $_ := set $settings "REGISTRAR_HTPASSWD_FILE" "/etc/registrar/users/htpasswd" }}{{ end }}
{{- with $values.auth.issuers }}{{ $_ := set $settings "REGISTRAR_ISSUERS" . }}{{ end }}
{{- with $values.auth.grants }}{{ $_ := set $settings "REGISTRAR_GRANTS" . }}{{ end }}
{{- if $values.tls.secret }}
  {{- $_ := set $settings "REGISTRAR_TLS_CERT" "/etc/registrar/tls/tls.crt" }}
  {{- $_ := set $settings "REGISTRAR_TLS_KEY" "/etc/registrar/tls/tls.key" }}
{{- end }}
{{- if $values.metrics.enabled }}{{ $_ := set $settings "REGISTRAR_METRICS_LISTEN" "0.0.0.0:9090" }}{{ end }}
{{- range $name, $value := $values.settings }}{{ $_ := set $settings $name $value }}{{ end }}
{{- range $name, $value := $settings }}
- { name: {{ quote $name }}, value: {{ include "registrar.literal" $value }} }
{{- end }}
{{- end }}
