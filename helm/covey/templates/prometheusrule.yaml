{{- include "covey.render" (list . "covey.alerts") }}

{{- define "covey.alerts" }}
{{- $values := .Values.prometheusRule }}
{{- /* A release that was stopped on purpose has no outage. */}}
{{- if and $values.enabled (not .State.stopped) }}
{{- $selector := printf "job=%q,namespace=%q" .State.name .Release.Namespace }}
{{- $file := print (.Files.Get "files/rules/covey.yml") (include "covey.podAlerts" .State.founders) }}
{{- $names := list }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{ pick $values "namespace" "labels" | toJson }}
spec:
  groups:
    {{- range (replace `job="covey"` $selector $file | fromYaml).groups }}
    {{- $rules := list }}
    {{- range .rules }}
    {{- $names = append $names .alert }}
    {{- $severity := get (default dict $values.severities) .labels.severity | default .labels.severity }}
    {{- $_ := set . "labels" (merge (dict "severity" $severity) (default dict $values.alertLabels) .labels) }}
    {{- if not (has .alert $values.disabled) }}{{ $rules = append $rules . }}{{ end }}
    {{- end }}
    {{- if $rules }}
    - {{ set . "rules" $rules | toJson }}
    {{- end }}
    {{- end }}
{{- range $values.disabled }}{{ if not (has . $names) }}
{{- fail (printf "prometheusRule.disabled: '%s' is not an alert; expected one of %s" . (join ", " $names)) }}
{{- end }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes the number of pods. A Pending pod has no address, so Prometheus has no target for it. */}}
{{- define "covey.podAlerts" }}
  - name: covey-pods
    rules:
      - alert: CoveyPodsMissing
        expr: count by (namespace, job) (up{job="covey"}) < {{ . }}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ `{{ $labels.job }} has {{ $value }}` }} of {{ . }} pods"
          description: "The others are Pending or have not been created. Check the events of the pods and the StatefulSet."
{{- end }}
