{{- /* A release that was stopped on purpose has no outage. */}}
{{- if and .Values.prometheusRule.enabled (not (include "covey.isStopped" .)) }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "covey.fullname" . }}
  namespace: {{ default .Release.Namespace .Values.prometheusRule.namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    {{- /* Replaces the selector job="covey" in the rules with one for this release's nodes. */}}
    {{- $mine := printf "job=%q,namespace=%q" (include "covey.fullname" .) .Release.Namespace }}
    {{- $files := .Files.Glob "files/rules/*.yml" }}
    {{- if not $files }}
    {{- fail "prometheusRule.enabled: this copy of the chart has no files/rules; use the chart archive of a release" }}
    {{- end }}
    {{- $groups := list }}
    {{- range $path, $unused := $files }}
    {{- $groups = concat $groups ($.Files.Get $path | replace "job=\"covey\"" $mine | fromYaml).groups }}
    {{- end }}
    {{- $groups = append $groups (include "covey.podAlerts" (dict "selector" $mine "pods" (include "covey.founders" .)) | fromYaml) }}
    {{- include "covey.customizeAlerts" (dict "groups" $groups "values" .Values.prometheusRule) | nindent 4 }}
{{- end }}
