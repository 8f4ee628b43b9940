apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "registrar.name" . }}
  labels: {{- include "registrar.labels" . | nindent 4 }}
  {{- with .Values.table.roleArn }}
  annotations:
    eks.amazonaws.com/role-arn: {{ quote . }}
  {{- end }}
