apiVersion: v1
kind: Service
metadata:
  name: {{ include "registrar.name" . }}
  labels: {{- include "registrar.server" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "registrar.server" . | nindent 4 }}
  ports:
    - { name: http, port: {{ int .Values.service.port }}, targetPort: http }
{{- if .Values.metrics.enabled }}
---
# Metrics need no credentials, so they stay inside the cluster whatever the type of the other service.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "registrar.name" . }}-stats
  labels:
    {{- include "registrar.labels" . | nindent 4 }}
    app.kubernetes.io/component: metrics
    # The job that DownAlarm expects, whatever the release or an alias of the chart is called.
    prometheus-job: registrar
spec:
  clusterIP: None
  selector: {{- include "registrar.server" . | nindent 4 }}
  ports:
    - { name: metrics, port: 9090, targetPort: metrics }
{{- end }}
