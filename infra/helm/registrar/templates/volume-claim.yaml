{{- if not (or .Values.table.name .Values.volume.existingClaim) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "registrar.name" . }}
  labels: {{- include "registrar.labels" . | nindent 4 }}
  # Without the schemas, the records in Kafka cannot be read.
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: {{ quote .Values.volume.size }} } }
  {{- with .Values.volume.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
{{- end }}
