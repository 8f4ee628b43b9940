{{- if and (gt (int .Values.replicas) 1) (not .Values.table.name) }}
{{- fail "Only one server can use a volume. Set table.name for more replicas." }}
{{- end }}
{{- if and (eq .Values.auth.access "keys") (not (or .Values.auth.usersSecret .Values.auth.issuers .Values.settings.REGISTRAR_TLS_CLIENT_CA .Values.table.name .Values.volume.existingClaim)) }}
{{- fail "Nobody could sign in to a new volume. Set auth.usersSecret or auth.issuers, or auth.access=anonymous to run without authentication." }}
{{- end }}
{{- include "registrar.checkStorage" . }}
{{- /* Each secret, by the folder below /etc/registrar in which it appears. */}}
{{- $secrets := dict }}
{{- with .Values.auth.usersSecret }}{{ $_ := set $secrets "users" . }}{{ end }}
{{- with .Values.tls.secret }}{{ $_ := set $secrets "tls" . }}{{ end }}
{{- range .Values.secrets }}{{ $_ := set $secrets (printf "secrets/%s" .) . }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "registrar.name" . }}
  labels: {{- include "registrar.server" . | nindent 4 }}
spec:
  replicas: {{ int .Values.replicas }}
  {{- if .Values.table.name }}
  # These are Kubernetes' defaults. A rollback to Recreate must remove them, and Helm removes only the fields that it has set.
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 25%, maxUnavailable: 25% } }
  {{- else }}
  # One process at a time may use a data folder.
  strategy: { type: Recreate }
  {{- end }}
  selector:
    matchLabels: {{- include "registrar.server" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "registrar.server" . | fromYaml) (.Values.podLabels | default dict) | toJson }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "registrar.pod" . | nindent 6 }}
      serviceAccountName: {{ include "registrar.name" . }}
      affinity: {{ toJson .Values.affinity }}
      terminationGracePeriodSeconds: {{ add 30 (int .Values.shutdownDelaySeconds) }}
      containers:
        - name: registrar
          {{- include "registrar.container" . | nindent 10 }}
          args: [serve]
          env: {{- include "registrar.settings" . | trim | nindent 12 }}
          ports:
            - { name: http, containerPort: 8081 }
            {{- if .Values.metrics.enabled }}
            - { name: metrics, containerPort: 9090 }
            {{- end }}
          startupProbe:
            {{ include "registrar.probe" (list . "/live") }}
            periodSeconds: 2
            failureThreshold: {{ div .Values.probes.startupSeconds 2 }}
          livenessProbe:
            {{ include "registrar.probe" (list . "/live") }}
            timeoutSeconds: {{ int .Values.probes.timeoutSeconds }}
          readinessProbe:
            {{ include "registrar.probe" (list . "/ready") }}
            timeoutSeconds: {{ int .Values.probes.timeoutSeconds }}
          {{- if and .Values.shutdownDelaySeconds (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
          lifecycle: { preStop: { sleep: { seconds: {{ int .Values.shutdownDelaySeconds }} } } }
          {{- end }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/registrar }
            {{- range $index, $folder := keys $secrets | sortAlpha }}
            - { name: secret-{{ $index }}, mountPath: /etc/registrar/{{ $folder }}, readOnly: true }
            {{- end }}
      volumes:
        {{- if .Values.table.name }}
        - { name: data, emptyDir: {} }
        {{- else }}
        - { name: data, persistentVolumeClaim: { claimName: {{ include "registrar.claim" . | quote }} } }
        {{- end }}
        # 288 is the mode 0440. `serve` refuses a secret that other users may read.
        {{- range $index, $folder := keys $secrets | sortAlpha }}
        - { name: secret-{{ $index }}, secret: { secretName: {{ get $secrets $folder | quote }}, defaultMode: 288 } }
        {{- end }}
