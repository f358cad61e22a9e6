{{/* Computes .State once: what follows from the values and from the installed objects. Its output is discarded. */}}
{{- define "covey.init" }}
{{ if not .State }}
{{ include "covey.rejectOldReleases" . }}
{{ if .Values.backup.drill }}{{ include "covey.merge" (list .Values (include "covey.drillValues" . | fromYaml)) }}{{ end }}
{{ $name := include "covey.fullname" . }}
{{ $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{ $status := default dict $set.status }}
{{ $running := int (dig "spec" "replicas" 0 $set) }}
{{ $count := int (ternary .Values.autoscaling.minReplicas .Values.replicaCount .Values.autoscaling.enabled) }}
{{ $sizeBeforeStop := or $running (int (dig "metadata" "annotations" "covey/stopped-at" 0 $set)) }}
{{ $founders := or $count $sizeBeforeStop 3 }}
{{ $backup := .Values.backup }}
{{/* Only without cluster access is a list an empty map. A pod without a volume must drain even for a restart. */}}
{{ $_ := set . "State" (dict
  "name" $name
  "nodeLabels" (include "covey.nodeLabels" . | fromYaml)
  "kubernetes" (semver .Capabilities.KubeVersion.Version).Minor
  "seesCluster" (not (empty (lookup "apps/v1" "StatefulSet" .Release.Namespace "")))
  "installed" $set
  "installedFiles" (dig "data" dict (lookup "v1" "ConfigMap" .Release.Namespace $name))
  "running" $running
  "rolledOut" (and (eq (get $status "currentRevision") (default "-" $status.updateRevision)) (eq (int $status.readyReplicas) $running))
  "stopped" (not $count)
  "sizeBeforeStop" $sizeBeforeStop
  "founders" $founders
  "clustered" (gt $founders 1)
  "watchesReplicas" (and .Values.replicaWatch .Values.persistence.enabled (gt $founders 1))
  "tokensSecret" (or .Values.management.tokensSecret (and $backup.enabled (not $backup.credentialsSecret) (print $name "-backup")))) }}
{{ range list "initRestore" "initZone" "initHotReload" "initReplicas" "initSecurity" "initSecretVolumes" "nestConfig" "initListeners" "initConfig" "initFiles" "validate" "initChecksum" }}
{{ include (print "covey." .) $ }}
{{ end }}
{{ end }}
{{- end }}

{{/*
If the restore fails, Helm creates none of the release's objects, but still accepts an upgrade. That must repeat the
restore, or it would start an empty cluster. Only the hook's own claim may exist then; the restore never overwrites it.
*/}}
{{- define "covey.initRestore" }}
{{ $isMissing := and .State.seesCluster (not (or .Release.IsInstall .State.installed .State.installedFiles)) }}
{{ $claims := list }}
{{ $failed := dict }}
{{ if or .Values.backup.restore $isMissing }}{{ $claims = include "covey.claimSizes" . | fromYaml | keys }}{{ end }}
{{ if and $isMissing (eq (len $claims) 1) }}
{{ $first := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" .State.name) }}
{{ $annotations := dig "metadata" "annotations" dict $first }}
{{ if get $annotations "helm.sh/hook" }}{{ $failed = $annotations }}{{ end }}
{{ end }}
{{ $restores := and .Values.backup.restore (or .Release.IsInstall (and $isMissing (or (not $claims) $failed))) }}
{{ $_ := set (set (set .State "restores" (not (empty $restores))) "claimsBeforeRestore" $claims) "failedRestore" $failed }}
{{- end }}

{{/*
Sets the replica count, or "" to leave it to the autoscaler. With server-side apply, as in Helm 4, changing a count that
kubectl or the autoscaler owns is a conflict. Kubernetes resets a field that its only owner removes to 1, so a release
that had a count keeps it until the autoscaler owns it.
*/}}
{{- define "covey.initReplicas" }}
{{ $applied := false }}
{{ $scaled := false }}
{{ range dig "metadata" "managedFields" list .State.installed }}
{{ $fields := dig "fieldsV1" "f:spec" dict . }}
{{ if and (eq .operation "Apply") (hasKey $fields "f:template") }}{{ $applied = true }}
{{ else if hasKey $fields "f:replicas" }}{{ $scaled = true }}{{ end }}
{{ end }}
{{ $before := dig "metadata" "annotations" "covey/replica-count" "" .State.installed }}
{{ $replicas := int .Values.replicaCount }}
{{ $mark := toString $replicas }}
{{ if not .Values.autoscaling.enabled }}
{{ $replicas = or (and $applied $scaled (eq $before $mark) $replicas .State.running) $replicas }}
{{ else if and .State.installedFiles (ne $before "omitted") (not (and $applied $scaled)) }}
{{ $replicas = or .State.running .State.founders }}{{ $mark = "autoscaled" }}
{{ else }}
{{ $replicas = "" }}{{ $mark = "omitted" }}
{{ end }}
{{ $_ := set (set .State "replicas" $replicas) "replicaMark" $mark }}
{{- end }}

{{/*
Before Kubernetes 1.35, a pod reads its zone from the EndpointSlices, which unlike Nodes need no cluster-wide permission.
They have only the standard label. Without cluster access, the version may be merely Helm's default.
*/}}
{{- define "covey.initZone" }}
{{ $isStandard := eq .Values.zone.label "topology.kubernetes.io/zone" }}
{{ $mayLackLabel := or (lt .State.kubernetes 35) (not .State.seesCluster) }}
{{ $reads := and .Values.zone.enabled .State.clustered .Values.replicaWatch $isStandard $mayLackLabel }}
{{ $_ := set .State "readsZone" $reads }}
{{ $_ := set .State "knowsZone" (or $reads .Values.zone.lookupNodes (and $isStandard (not $mayLackLabel))) }}
{{ $_ := set .State "usesApi" (or $reads .State.watchesReplicas) }}
{{- end }}

{{- define "covey.initSecurity" }}
{{ $values := .Values.clusterSecret }}
{{/* Without cluster access, each rendering would generate another secret, so Kubernetes generates a token instead. */}}
{{ $secret := "" }}
{{ if and $values.enabled .State.clustered }}
{{ $secret = or $values.existingSecret (print .State.name (ternary "-cluster" "-cluster-token" .State.seesCluster)) }}
{{ end }}
{{ $isToken := eq $secret (print .State.name "-cluster-token") }}

{{/* Running nodes may lack the secret. */}}
{{ $required := not .State.running }}
{{ range dig "spec" "template" "spec" "containers" list .State.installed }}{{ range .env }}
{{ if eq .name "COVEY_CLUSTER__SECRET_REQUIRED" }}{{ $required = or $required (eq .value "true") $.State.rolledOut }}{{ end }}
{{ end }}{{ end }}
{{ if kindIs "bool" $values.required }}{{ $required = $values.required }}{{ end }}

{{ $text := "" }}
{{ with $values.existingSecret }}{{ $text = lookup "v1" "Secret" $.Release.Namespace . | dig "data" "secret" "" | b64dec | trim }}{{ end }}
{{ $isShort := and $text (lt (len $text) 32) }}

{{/* The ConfigMap has the mode, because the StatefulSet is deleted when volumes grow. Running nodes may not encrypt. */}}
{{ $allEncrypt := true }}
{{ with .State.installedFiles }}
{{ $allEncrypt = or (eq (toString .encryption) "required") (and (eq (toString .encryption) "permissive") $.State.rolledOut) }}
{{ end }}
{{ $mode := ternary "required" "permissive" (and $allEncrypt $required) }}
{{ $_ := set .State "encryption" (ternary "disabled" (default $mode .Values.clusterEncryption) (not $secret)) }}
{{ $_ := set .State "secret" (dict "name" $secret "isToken" $isToken "isRequired" $required "isShort" $isShort) }}
{{- end }}

{{/* Lists the mounted Secrets. Each is a directory, so that running nodes see updates. */}}
{{- define "covey.initSecretVolumes" }}
{{ $secret := .State.secret }}
{{ $former := .Values.clusterSecret.formerSecret }}
{{ $tls := .Values.tls }}
{{/* Beside a token, running nodes may still use a secret that Helm has generated. */}}
{{ $all := list
  (list "auth" "auth" (or .Values.auth.existingSecret (print .State.name "-auth")))
  (list "cluster-secret" "cluster" $secret.name)
  (list "cluster-former-secret" "cluster-former" (and $secret.name (or $former (and $secret.isToken (print .State.name "-cluster")))))
  (list "cluster-tls" "cluster-tls" (and .State.clustered .Values.clusterTls.existingSecret))
  (list "tls" "tls" $tls.existingSecret)
  (list "client-ca" "client-ca" (and (ne $tls.clientCertificates "none") $tls.clientCaSecret))
  (list "management-users" "management/users" .Values.management.usersSecret)
  (list "management-tokens" "management/tokens" .State.tokensSecret)
  (list "secret-files" "chart/secrets" (or .Values.secretFiles.existingSecret (print .State.name "-secret-files")))
  (list "management-oidc" "management/oidc" .Values.management.oidc.existingSecret) }}
{{ range $kind := list "sink" "source" }}
{{ $names := list }}
{{ range index $.Values (print $kind "Secrets") }}{{ range . }}{{ $names = append $names .name }}{{ end }}{{ end }}
{{ range $index, $name := uniq $names }}
{{ $all = append $all (list (print $kind "-secret-" $index) (print $kind "s/" $name) $name) }}
{{ end }}
{{ end }}
{{ $volumes := list }}
{{ range $all }}{{ if last . }}
{{ $source := dict "secretName" (last .) "defaultMode" 0440 }}
{{ if eq (first .) "auth" }}{{ $_ := set $source "items" (list (dict "key" "passwords" "path" "passwords")) }}{{ end }}
{{ if eq (last .) (print $.State.name "-cluster-token") }}{{ $_ := set $source "items" (list (dict "key" "token" "path" "secret")) }}{{ end }}
{{ if and (eq (first .) "cluster-former-secret") (not $former) }}{{ $_ := set $source "optional" true }}{{ end }}
{{ if and (eq (first .) "secret-files") (not $.Values.secretFiles.existingSecret) }}{{ $_ := set $source "optional" true }}{{ end }}
{{ $volumes = append $volumes (dict "name" (first .) "path" (print "/etc/covey/" (index . 1)) "secret" $source) }}
{{ end }}{{ end }}
{{ $_ := set .State "secretVolumes" $volumes }}
{{- end }}
