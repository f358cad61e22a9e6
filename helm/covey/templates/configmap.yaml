{{- include "covey.fillDefaults" . -}}
{{- include "covey.validate" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "covey.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
data:
  covey.yaml: |
    {{- include "covey.config" . | nindent 4 }}
  {{- if .Values.hotReload }}
  {{ printf "%s.yaml" (include "covey.podChecksum" .) | quote }}: |
    {{- include "covey.config" . | nindent 4 }}
  {{- with include "covey.filesOfOlderPods" . | fromJson }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- end }}
  {{- /* The keys below are not in the pods' checksum, so changing them restarts no node. */}}
  encryption: {{ include "covey.encryption" . }}
  start.sh: |
    {{- include "covey.startScript" . | nindent 4 }}
