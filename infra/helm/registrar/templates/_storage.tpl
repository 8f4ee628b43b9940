{{- define "registrar.claim" -}}
{{- .Values.volume.existingClaim | default (include "registrar.name" .) -}}
{{- end }}

{{/* Where a server with these `env` and `claim` has its data: table/REGION/NAME or volume/CLAIM. */}}
{{- define "registrar.storage" -}}
{{- $settings := dict }}
{{- range .env }}{{ $_ := set $settings .name .value }}{{ end }}
{{- if $settings.REGISTRAR_TABLE -}}
table/{{ $settings.REGISTRAR_REGION }}/{{ $settings.REGISTRAR_TABLE }}
{{- else -}}
volume/{{ .claim }}
{{- end }}
{{- end }}

{{- define "registrar.newStorage" -}}
{{- include "registrar.storage" (dict "env" (include "registrar.settings" . | fromYamlArray) "claim" (include "registrar.claim" .)) -}}
{{- end }}

{{/* The storage that this installation or upgrade stops using, if any. Without a cluster, as in `helm template`, it is empty. */}}
{{- define "registrar.replacedStorage" -}}
{{- $name := include "registrar.name" . }}
{{- $old := "" }}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace $name }}
  {{- $server := dict }}
  {{- range .spec.template.spec.containers }}
    {{- if eq .name "registrar" }}{{ $_ := set $server "env" .env }}{{ end }}
  {{- end }}
  {{- range .spec.template.spec.volumes }}
    {{- if eq .name "data" }}{{ $_ := set $server "claim" (.persistentVolumeClaim).claimName }}{{ end }}
  {{- end }}
  {{- $old = include "registrar.storage" $server }}
{{- else }}
  {{- /* `helm uninstall` keeps the claim. */}}
  {{- if lookup "v1" "PersistentVolumeClaim" .Release.Namespace $name }}{{ $old = include "registrar.storage" (dict "claim" $name) }}{{ end }}
{{- end }}
{{- if ne $old (include "registrar.newStorage" .) }}{{ $old }}{{ end }}
{{- end }}

{{/* Refuses to leave data behind. The confirmation names its target, so that --reuse-values does not confirm the next move too. */}}
{{- define "registrar.checkStorage" -}}
{{- $old := include "registrar.replacedStorage" . }}
{{- $new := include "registrar.newStorage" . }}
{{- $mayHaveData := not (empty $old) }}
{{- if hasPrefix "volume/" $old }}
  {{- /* A claim that is still pending has never had a volume. */}}
  {{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (trimPrefix "volume/" $old) }}
  {{- $mayHaveData = ne (dig "status" "phase" "" $claim) "Pending" }}
{{- end }}
{{- if and $mayHaveData (ne (.Values.dataMovedTo | default "") $new) }}
  {{- fail (print
    "The registry's data is in " $old ", but these values name " $new ". An empty registry would assign the same ids to other schemas. "
    "If you mean to move, copy the data first (docs/operate/kubernetes.md#move-from-a-volume-to-a-table), then add --set dataMovedTo=" $new) }}
{{- end }}
{{- end }}
