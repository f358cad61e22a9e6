{{- include "covey.fillDefaults" . -}}
{{- if .Values.grafanaDashboard.enabled }}
{{- $name := include "covey.fullname" . }}
{{- $dashboard := .Files.Get "files/dashboards/covey.json" }}
{{- if not $dashboard }}
{{- fail "grafanaDashboard.enabled: this copy of the chart has no files/dashboards; use the chart archive of a release" }}
{{- end }}
{{- /* Each release gets its own dashboard, whose queries select its nodes. */}}
{{- $dashboard = replace `job=\"covey\"` (printf `job=\"%s\", namespace=\"%s\"` $name .Release.Namespace) $dashboard | mustFromJson }}
{{- $_ := set $dashboard "title" (printf "Covey %s/%s" .Release.Namespace $name) }}
{{- $_ := set $dashboard "uid" (printf "covey-%s" ($dashboard.title | sha256sum | trunc 16)) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ default .Release.Namespace .Values.grafanaDashboard.namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
    {{- with .Values.grafanaDashboard.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.grafanaDashboard.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ .Release.Namespace }}-{{ $name }}.json: |
    {{- toRawJson $dashboard | nindent 4 }}
{{- end }}
