{{/* `helm upgrade --reuse-values` lacks the defaults of newer values. ReusedValuesTest compares these with values.yaml. */}}
{{- define "covey.addedValues" }}
clusterEncryption: ""
formatVersion: auto
rebalance: manual
hotReload: true
checkBeforeUpgrade: true
replicaWatch: true
merge: {}
files: {text: {}, base64: {}}
secretFiles: {existingSecret: "", values: {}}
zone: {enabled: true, label: topology.kubernetes.io/zone, lookupNodes: false}
management: {oidc: {}, service: {enabled: false, type: ClusterIP}, ingress: {enabled: false}}
backup:
  enabled: false
  schedule: "0 2 * * *"
  keep: 7
  maxAge: 30h
  s3: {encrypt: true, image: "rclone/rclone:1.73.3"}
  resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}
networkPolicy: {egress: {enabled: false}}
scaleDownGuard: {enabled: false}
grafanaDashboard: {enabled: false, labels: {grafana_dashboard: "1"}}
{{- end }}

{{/* A drill has production's values, but must not share its addresses, its cluster secret, its alerts or its backup files. */}}
{{- define "covey.drillValues" }}
service: &service {type: ClusterIP, annotations: null}
ingress: &disabled {enabled: false}
management: {service: *service, ingress: *disabled}
merge: {Service: null, Service-headless: null, Service-management: null}
clusterSecret: {existingSecret: "", formerSecret: ""}
backup: *disabled
serviceMonitor: *disabled
prometheusRule: *disabled
grafanaDashboard: *disabled
scaleDownGuard: *disabled
{{- end }}

{{- define "covey.fillDefaults" }}
{{- /* This was the default of the charts without replicaWatch, and is too short for it. */}}
{{- if and (not (hasKey .Values "replicaWatch")) (eq (int .Values.terminationGracePeriodSeconds) 150) }}
{{- $_ := set .Values "terminationGracePeriodSeconds" 3600 }}
{{- end }}
{{- include "covey.fillMissing" (list .Values (include "covey.addedValues" . | fromYaml)) }}
{{- if .Values.backup.drill }}{{ include "covey.merge" (list .Values (include "covey.drillValues" . | fromYaml)) }}{{ end }}
{{- end }}

{{/* Unlike Sprig's merge, this keeps false, and the operator's own labels and resources. Takes (list INTO FROM). */}}
{{- define "covey.fillMissing" }}
{{- range $key, $default := last . }}
{{- if kindIs "invalid" (index (first $) $key) }}
{{- $_ := set (first $) $key $default }}
{{- else if and (kindIs "map" $default) (not (has $key (list "labels" "resources"))) }}
{{- include "covey.fillMissing" (list (get (first $) $key) $default) }}
{{- end }}
{{- end }}
{{- end }}
