{{/* The settings on which the nodes of a cluster must agree, and which therefore depend on what is installed. */}}

{{/* Non-empty if all pods of the installed StatefulSet are ready and have its current template. */}}
{{- define "covey.rolledOut" -}}
{{- $present := include "covey.installed" . | fromJson -}}
{{- $current := eq (dig "status" "currentRevision" "" $present) (dig "status" "updateRevision" "-" $present) -}}
{{- if and $current (eq (int (dig "status" "readyReplicas" 0 $present)) (int (dig "spec" "replicas" 0 $present))) -}}true{{- end -}}
{{- end -}}

{{/*
Non-empty if Helm uses server-side apply, as Helm 4 does, and kubectl or the autoscaler owns the replica count. Helm then
fails with a conflict unless it leaves the count as it is.
*/}}
{{- define "covey.scaledByOthers" -}}
{{- $applied := false -}}
{{- $scaled := false -}}
{{- range dig "metadata" "managedFields" list (include "covey.installed" . | fromJson) -}}
{{- $fields := dig "fieldsV1" "f:spec" dict . -}}
{{- if and (eq .operation "Apply") (hasKey $fields "f:template") -}}
{{- $applied = true -}}
{{- else if hasKey $fields "f:replicas" -}}
{{- $scaled = true -}}
{{- end -}}
{{- end -}}
{{- if and $applied $scaled -}}true{{- end -}}
{{- end -}}

{{/*
The StatefulSet's replica count, or empty to leave it to the autoscaler. A revision without the field never conflicts
with the autoscaler, not even in a rollback. But Kubernetes resets a field that its only owner removes to 1, so a release
that had a count keeps the current one until the autoscaler owns it.
*/}}
{{- define "covey.replicas" -}}
{{- $present := include "covey.installed" . | fromJson -}}
{{- $running := int (dig "spec" "replicas" 0 $present) -}}
{{- $mark := dig "metadata" "annotations" "covey/replica-count" "" $present -}}
{{- $scaled := include "covey.scaledByOthers" . -}}
{{- if not .Values.autoscaling.enabled -}}
{{- $unchanged := eq $mark (toString (int .Values.replicaCount)) -}}
{{- if and $scaled $unchanged $running (int .Values.replicaCount) }}{{ $running }}{{ else }}{{ int .Values.replicaCount }}{{ end -}}
{{- else if and (include "covey.configBefore" .) (ne $mark "omitted") (not $scaled) -}}
{{- default (int .Values.autoscaling.minReplicas) $running -}}
{{- end -}}
{{- end -}}

{{/* What this revision asks for: replicaCount, "autoscaled", or "omitted" if the StatefulSet has no count. */}}
{{- define "covey.replicaCountMark" -}}
{{- if not .Values.autoscaling.enabled -}}
{{- int .Values.replicaCount -}}
{{- else -}}
{{- ternary "omitted" "autoscaled" (empty (include "covey.replicas" .)) -}}
{{- end -}}
{{- end -}}

{{- define "covey.isStopped" -}}
{{- if not (or .Values.autoscaling.enabled (int .Values.replicaCount)) -}}true{{- end -}}
{{- end -}}

{{/* The number of installed pods, or the number before replicaCount was set to 0. It is 0 if unknown. */}}
{{- define "covey.sizeBeforeStop" -}}
{{- $present := include "covey.installed" . | fromJson -}}
{{- default (int (dig "metadata" "annotations" "covey/stopped-at" "0" $present)) (int (dig "spec" "replicas" 0 $present)) -}}
{{- end -}}

{{/* Non-empty if the nodes read the replica count. A pod without a volume must drain even for a restart. */}}
{{- define "covey.watchesReplicas" -}}
{{- if and .Values.replicaWatch .Values.persistence.enabled (include "covey.clustered" .) -}}true{{- end -}}
{{- end -}}

{{/* Non-empty if each installed pod that is scaled away runs until it is drained, so that any number may leave. */}}
{{- define "covey.leavingPodsWait" -}}
{{- $present := include "covey.installed" . | fromJson -}}
{{- $pod := dig "spec" "template" "spec" dict $present -}}
{{- $variables := list -}}
{{- range dig "containers" list $pod }}{{- range .env }}{{- $variables = append $variables .name }}{{- end }}{{- end -}}
{{- $isCurrent := eq (dig "status" "currentRevision" "" $present) (dig "status" "updateRevision" "" $present) -}}
{{- $drains := and (has "COVEY_CLUSTER_STATEFUL_SET" $variables) (has "COVEY_CLUSTER__DRAIN_ON_STOP" $variables) -}}
{{- $keepsVolumes := eq .Values.persistence.retention.whenScaled "Retain" -}}
{{- if and $drains $isCurrent $keepsVolumes (include "covey.watchesReplicas" .) (ge (int $pod.terminationGracePeriodSeconds) 3600) -}}true{{- end -}}
{{- end -}}

{{- define "covey.generatedClusterSecretName" -}}
{{- printf "%s-cluster" (include "covey.fullname" .) -}}
{{- end -}}

{{- define "covey.clusterTokenName" -}}
{{- printf "%s-cluster-token" (include "covey.fullname" .) -}}
{{- end -}}

{{/*
The name of the Secret with the cluster secret, or empty. Without cluster access, Helm would generate another secret in
each rendering and the nodes would reject each other, so Kubernetes generates it instead.
*/}}
{{- define "covey.clusterSecretName" -}}
{{- if and .Values.clusterSecret.enabled (include "covey.clustered" .) -}}
{{- if .Values.clusterSecret.existingSecret -}}
{{- .Values.clusterSecret.existingSecret -}}
{{- else if include "covey.seesCluster" . -}}
{{- include "covey.generatedClusterSecretName" . -}}
{{- else -}}
{{- include "covey.clusterTokenName" . -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "covey.usesClusterToken" -}}
{{- if eq (include "covey.clusterSecretName" .) (include "covey.clusterTokenName" .) -}}true{{- end -}}
{{- end -}}

{{/* Whether the installed nodes require the cluster secret: true, false, or empty if they have none. */}}
{{- define "covey.clusterSecretBefore" -}}
{{- range dig "spec" "template" "spec" "containers" list (include "covey.installed" . | fromJson) -}}
{{- range .env -}}
{{- if eq .name "COVEY_CLUSTER__SECRET_REQUIRED" -}}{{- .value -}}{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Running nodes receive a new secret in a rolling restart, during which they must still accept nodes without it. An
early chart gave the nodes none if it had auth.existingSecret and no cluster access.
*/}}
{{- define "covey.clusterSecretRequired" -}}
{{- $running := int (dig "spec" "replicas" 0 (include "covey.installed" . | fromJson)) -}}
{{- $was := include "covey.clusterSecretBefore" . -}}
{{- if ne (toString .Values.clusterSecret.required) "" -}}
{{- .Values.clusterSecret.required -}}
{{- else if and .Values.auth.existingSecret (include "covey.usesClusterToken" .) -}}
false
{{- else -}}
{{- or (eq $running 0) (eq $was "true") (and (eq $was "false") (eq (include "covey.rolledOut" .) "true")) -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if the operator's cluster secret is known to be too short for encryption. */}}
{{- define "covey.clusterSecretIsShort" -}}
{{- with .Values.clusterSecret.existingSecret -}}
{{- $secret := dig "data" "secret" "" (include "covey.lookup" (list $ "v1" "Secret" .) | fromJson) | b64dec | trim -}}
{{- if and $secret (lt (len $secret) 32) -}}true{{- end -}}
{{- end -}}
{{- end -}}

{{/*
The installed cluster.encryption, or empty on first install. It is in the ConfigMap, because the StatefulSet is deleted
when volumes grow, while its pods keep running.
*/}}
{{- define "covey.encryptionBefore" -}}
{{- with include "covey.lookup" (list . "v1" "ConfigMap" (include "covey.fullname" .)) | fromJson -}}
{{- dig "data" "encryption" "disabled" . -}}
{{- end -}}
{{- end -}}

{{/* The nodes' cluster.encryption. Only permissive works with whatever nodes that Helm cannot see are using. */}}
{{- define "covey.encryption" -}}
{{- if not (include "covey.clusterSecretName" .) -}}
disabled
{{- else if .Values.clusterEncryption -}}
{{- .Values.clusterEncryption -}}
{{- else if include "covey.clusterSecretIsShort" . -}}
disabled
{{- else -}}
{{- $kept := default "required" (include "covey.encryptionBefore" .) -}}
{{- $mayRequire := and (include "covey.seesCluster" .) (eq (include "covey.clusterSecretRequired" .) "true") -}}
{{- if and (eq $kept "required") (not $mayRequire) }}permissive{{ else }}{{ $kept }}{{ end -}}
{{- end -}}
{{- end -}}
