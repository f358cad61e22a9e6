{{/* The alerts that need the number of pods. A Pending pod has no address, so Prometheus has no target for it. */}}
{{- define "covey.podAlerts" -}}
name: covey-pods
rules:
  - alert: CoveyPodsMissing
    expr: count by (namespace, job) (up{ {{- .selector -}} }) < {{ .pods }}
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: "{{ `{{ $labels.job }} has {{ $value }}` }} of {{ .pods }} pods"
      description: "The others are Pending or have not been created. Check the events of the pods and the StatefulSet."
{{- end -}}

{{/* Applies the values under prometheusRule to alert groups. Takes (dict "groups" LIST "values" MAP). */}}
{{- define "covey.customizeAlerts" -}}
{{- $disabled := default list .values.disabled -}}
{{- $names := list -}}
{{- $groups := list -}}
{{- range $group := .groups -}}
{{- $rules := list -}}
{{- range $rule := $group.rules -}}
{{- $names = append $names $rule.alert -}}
{{- $severity := get (default dict $.values.severities) $rule.labels.severity | default $rule.labels.severity -}}
{{- $_ := set $rule "labels" (merge (dict "severity" $severity) (default dict $.values.alertLabels) $rule.labels) -}}
{{- if not (has $rule.alert $disabled) }}{{- $rules = append $rules $rule }}{{- end -}}
{{- end -}}
{{- if $rules }}{{- $groups = append $groups (set $group "rules" $rules) }}{{- end -}}
{{- end -}}
{{- range $disabled -}}
{{- if not (has . $names) -}}
{{- fail (printf "prometheusRule.disabled: '%s' is not an alert; expected one of %s" . (join ", " $names)) -}}
{{- end -}}
{{- end -}}
{{- toYaml $groups -}}
{{- end -}}
