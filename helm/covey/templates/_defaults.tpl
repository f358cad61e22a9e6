{{/*
`helm upgrade --reuse-values` takes the defaults from the installed chart, so values that were added since are
missing. This repeats their defaults from values.yaml; ReusedValuesTest checks that the two agree.
*/}}
{{- define "covey.addedValues" -}}
clusterEncryption: ""
formatVersion: auto
rebalance: manual
hotReload: true
checkBeforeUpgrade: true
replicaWatch: true
zone: {enabled: true, label: topology.kubernetes.io/zone, lookupNodes: false}
management:
  oidc: {}
  service: {enabled: false, type: ClusterIP}
  ingress: {enabled: false}
backup:
  enabled: false
  schedule: "0 2 * * *"
  keep: 7
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}
scaleDownGuard: {enabled: false}
grafanaDashboard: {enabled: false, labels: {grafana_dashboard: "1"}}
{{- end -}}

{{/* Adds the missing defaults to .Values. A template that reads an added value starts with this. */}}
{{- define "covey.fillDefaults" -}}
{{- /* This was the default of the charts without replicaWatch, and is too short for it. */ -}}
{{- if and (not (hasKey .Values "replicaWatch")) (eq (int .Values.terminationGracePeriodSeconds) 150) -}}
{{- $_ := set .Values "terminationGracePeriodSeconds" 3600 -}}
{{- end -}}
{{- include "covey.fillMissing" (dict "into" .Values "from" (include "covey.addedValues" . | fromYaml)) -}}
{{- end -}}

{{/* Unlike Sprig's merge, this keeps false, and the operator's own labels and resources. */}}
{{- define "covey.fillMissing" -}}
{{- range $key, $default := .from -}}
{{- if not (hasKey $.into $key) -}}
{{- $_ := set $.into $key $default -}}
{{- else if and (kindIs "map" $default) (not (has $key (list "labels" "resources"))) -}}
{{- include "covey.fillMissing" (dict "into" (get $.into $key) "from" $default) -}}
{{- end -}}
{{- end -}}
{{- end -}}
