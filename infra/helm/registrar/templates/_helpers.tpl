{{/* A name leaves room for the suffix of the job. */}}
{{- define "registrar.name" -}}
{{- contains .Chart.Name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) | trunc 56 | trimSuffix "-" -}}
{{- end }}

{{- define "registrar.labels" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The pod of the job has another component, so that the service sends it no requests. */}}
{{- define "registrar.server" -}}
{{ include "registrar.labels" . }}
app.kubernetes.io/component: server
{{- end }}

{{- define "registrar.scheme" -}}
{{- empty .Values.tls.secret | ternary "http" "https" -}}
{{- end }}

{{- define "registrar.pod" -}}
automountServiceAccountToken: false
# Their variables would begin with REGISTRAR_.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile: { type: RuntimeDefault }
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "registrar.container" -}}
image: {{ printf "%s:%s" (required "image.repository must name your image of registrar" .Values.image.repository) (.Values.image.tag | default .Chart.AppVersion) | quote }}
resources: {{ toJson .Values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* Kubernetes would expand $(NAME) in variables and arguments, and reads $$ as $. */}}
{{- define "registrar.literal" -}}
{{- kindIs "string" . | ternary . (toJson .) | replace "$" "$$" | toJson -}}
{{- end }}
