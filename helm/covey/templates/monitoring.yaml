{{- include "covey.render" (list . "covey.monitoring") }}

{{- define "covey.monitoring" }}
{{- $name := .State.name }}
{{- $namespace := .Release.Namespace }}
{{- with .Values.serviceMonitor }}{{ if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{ pick . "namespace" "labels" | toJson }}
spec:
  namespaceSelector: {matchNames: [{{ quote $namespace }}]}
  selector: {matchLabels: {{ merge (dict "app.kubernetes.io/component" "headless") $.State.nodeLabels | toJson }}}
  endpoints:
    - port: http-management
      path: /metrics
      relabelings: [{targetLabel: job, replacement: {{ $name }}}]
      interval: {{ toJson .interval }}
      scrapeTimeout: {{ toJson .scrapeTimeout }}
      metricRelabelings: {{ toJson .metricRelabelings }}
{{- end }}{{ end }}
---
{{- with .Values.grafanaDashboard }}{{ if .enabled }}
{{- $selector := printf `job=\"%s\", namespace=\"%s\"` $name $namespace }}
{{- $dashboard := $.Files.Get "files/dashboards/covey.json" | replace `job=\"covey\"` $selector | mustFromJson }}
{{- $_ := set $dashboard "title" (printf "Covey %s/%s" $namespace $name) }}
{{- $_ := set $dashboard "uid" (print "covey-" ($dashboard.title | sha256sum | trunc 16)) }}
apiVersion: v1
kind: ConfigMap-dashboard
metadata:
  namespace: {{ toJson .namespace }}
  labels: {{ toJson .labels }}
  annotations: {{ toJson .annotations }}
data:
  {{ $namespace }}-{{ $name }}.json: {{ print (toRawJson $dashboard) "\n" | toJson }}
{{- end }}{{ end }}
{{- end }}
