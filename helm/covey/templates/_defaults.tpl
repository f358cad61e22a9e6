{{/*
Rejects what is older than the previous release. `helm upgrade --reuse-values` keeps the defaults of the chart that was
installed first, so a value that is added later needs a fallback in its template. ReusedValuesTest checks that.
*/}}
{{- define "covey.rejectOldReleases" }}
{{- $old := `^v?0\.[1-5]\.\d+$` }}
{{- $image := .Values.image }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "covey.fullname" .) }}
{{- $installed := dig "metadata" "labels" "app.kubernetes.io/version" "" $set }}
{{- if and (regexMatch $old $installed) (dig "spec" "replicas" 0 $set) }}
{{- fail (printf "a rolling upgrade needs Covey 0.6, but the running release is %s; upgrade to 0.6 first, or take a backup and stop all nodes (docs/guides/operate/upgrading.md)" $installed) }}
{{- else if not (hasKey .Values "secretFiles") }}
{{- fail "secretFiles: missing, because --reuse-values has kept the defaults of a chart before 0.5; use --reset-then-reuse-values instead" }}
{{- else if and (eq (base $image.repository) "covey") (not $image.digest) (regexMatch $old (toString $image.tag)) }}
{{- fail (printf "image.tag: %s is not allowed; this chart needs Covey 0.6 or newer" $image.tag) }}
{{- end }}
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
