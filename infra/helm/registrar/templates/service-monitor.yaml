{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled }}
{{- if not $.Values.metrics.enabled }}{{ fail "metrics.serviceMonitor needs metrics.enabled." }}{{ end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "registrar.name" $ }}
  labels: {{ merge (dict) .labels (include "registrar.labels" $ | fromYaml) | toJson }}
spec:
  jobLabel: prometheus-job
  selector:
    matchLabels:
      {{- include "registrar.labels" $ | nindent 6 }}
      app.kubernetes.io/component: metrics
  endpoints:
    - { port: metrics, path: /metrics, interval: {{ quote .interval }} }
{{- end }}
{{- end }}
