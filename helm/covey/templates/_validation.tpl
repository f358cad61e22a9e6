{{/* Rejects values that contradict each other. `covey check --upgrade` compares them with the running pods. */}}
{{- define "covey.validate" }}
{{ $given := .State.givenKeys }}
{{ range $pattern, $by := include "covey.ownedKeys" . | fromYaml }}
{{ with regexFind (printf `(?m)^(%s)(\..*)?$` (replace "." `\.` $pattern)) (keys $given | sortAlpha | join "\n") }}
{{ fail (printf "config: the key %s is managed by the chart, which derives it from %s" . $by) }}
{{ end }}
{{ end }}
{{ range $kind, $needed := dict "sink" "type" "source" "servers" }}
{{ range $name, $keys := index $.Values (print $kind "Secrets") }}
{{ $entry := print $kind "s." $name "." }}
{{ if not (hasKey $given (print $entry $needed)) }}
{{ fail (printf "%sSecrets.%s: there is no such %s; set config.%s%s" $kind $name $kind $entry $needed) }}
{{ end }}
{{ range keys $keys }}{{ if or (hasKey $given (print $entry .)) (hasKey $given (print $entry . "-file")) }}
{{ fail (printf "%sSecrets.%s.%s: cannot be combined with config.%s%s" $kind $name . $entry .) }}
{{ end }}{{ end }}
{{ end }}
{{ end }}
{{ with print (include "covey.valueError" .) (include "covey.backupError" .) | trim }}{{ fail . }}{{ end }}
{{- end }}

{{/* Patterns of the configuration keys that the chart manages, each with what controls it. */}}
{{- define "covey.ownedKeys" }}
{{- range $name, $by := dict "tcp" "service.ports.mqtt" "websocket" "websocket.enabled" "tls" "tls.existingSecret" "secure-websocket" "tls.existingSecret" }}
{{- if hasKey $.State.listeners $name }}
listeners.{{ $name }}.(type|host|port|enabled|certificate-file|key-file): {{ $by }}
listeners.{{ $name }}.client-(ca-file|certificates): tls.clientCertificates
{{- else if or (eq $name "websocket") $.Values.tls.existingSecret }}
listeners.{{ $name }}: websocket.enabled
{{- end }}
{{- end }}
{{- range keys .Values.management.oidc }}
management.oidc.{{ kebabcase . | replace "existing" "client" }}: management.oidc.{{ . }}
{{- end }}
node.name|(management|cluster).(host|port)|cluster.event-bus-port: the pod
node.config-source: hotReload
node.drill: backup.drill
management.certificate-file: the probes, which speak HTTP
management.users-file: management.usersSecret
management.operators: management.operators
management.tokens-file: management.tokensSecret
cluster.(secret|secret-required|former-secret): clusterSecret
cluster.encryption: clusterEncryption
cluster.zone: zone.label
cluster.(enabled|initial-members): replicaCount
cluster.event-bus: clusterTls.existingSecret
cluster.drain-on-stop: drain.enabled and drain.deadlineSeconds
cluster.stateful-set: replicaWatch
cluster.(members|dns): the headless service
storage.directory: persistence
{{- if .Values.backup.enabled }}
storage.backup-max-age: backup.maxAge
{{- end }}
auth.allow-anonymous: auth.anonymous
auth.password-file: auth.password, auth.users or auth.existingSecret
{{- end }}

{{- define "covey.valueError" }}
{{- $nodes := .State.founders }}
{{- $backups := int (dig "backup-count" 1 .State.config.cluster) }}
{{- $minimum := int (get .State.givenKeys "cluster.minimum-members") }}
{{- with .Values }}
{{- $scaler := .autoscaling }}
{{- $oidc := .management.oidc }}
{{- $grace := add .drain.deadlineSeconds 30 }}
{{- $encrypts := and $.State.clustered (has .clusterEncryption (list "permissive" "required")) }}
{{- if and $.State.clustered (ge $backups $nodes) }}
config.cluster.backup-count: {{ $backups }} backups need at least {{ add1 $backups }} nodes, but there are {{ $nodes }}
{{- else if gt $minimum $nodes }}
config.cluster.minimum-members: {{ $minimum }} exceeds the number of nodes, which is {{ $nodes }}
{{- else if and $minimum (le (mul 2 $minimum) $nodes) }}
config.cluster.minimum-members: must be a majority of the {{ $nodes }} nodes, but is {{ $minimum }}
{{- else if and $.State.stopped (or (not .persistence.enabled) (ne .persistence.retention.whenScaled "Retain")) }}
replicaCount: 0 would delete all data; it needs persistence.enabled=true and persistence.retention.whenScaled=Retain
{{- else if and .ingress.enabled (not .websocket.enabled) }}
ingress.enabled: an Ingress carries only MQTT over WebSocket; set websocket.enabled=true, or expose TCP with service.type=LoadBalancer
{{- else if and .ingress.enabled .tls.only }}
tls.only: closes the plaintext port that the Ingress uses; disable tls.only or ingress.enabled
{{- else if and .tls.only (not .tls.existingSecret) }}
tls.only: requires tls.existingSecret, otherwise no client port would be open
{{- else if and .management.operators (not .management.usersSecret) }}
management.operators: requires management.usersSecret, which defines these users
{{- else if gt (len .auth.password) 72 }}
auth.password: must be at most 72 bytes, the limit of bcrypt
{{- else if and .auth.existingSecret (or .auth.password .auth.users) }}
auth.existingSecret: cannot be combined with auth.password or auth.users
{{- else if and .secretFiles.existingSecret .secretFiles.values }}
secretFiles.existingSecret: cannot be combined with secretFiles.values
{{- else if hasKey .auth.users .auth.username }}
auth.users: {{ .auth.username }} is already defined by auth.username
{{- else if and $scaler.enabled (gt $nodes (int $scaler.maxReplicas)) }}
autoscaling.minReplicas: must not exceed autoscaling.maxReplicas
{{- else if and $scaler.enabled (not (include "covey.scalingMetrics" $scaler)) }}
autoscaling: set targetCPUUtilizationPercentage, targetMemoryUtilizationPercentage, targetConnections or targetMessagesPerSecond
{{- else if and .drain.enabled (lt (int .terminationGracePeriodSeconds) $grace) }}
terminationGracePeriodSeconds: {{ .terminationGracePeriodSeconds }} is too short for drain.deadlineSeconds={{ .drain.deadlineSeconds }}; it must be at least {{ $grace }}
{{- else if and $oidc (not (and $oidc.issuer $oidc.audience $oidc.roleClaim (or $oidc.operate $oidc.read $oidc.support $oidc.monitor))) }}
management.oidc: requires issuer, audience, roleClaim, and at least one of operate, read, support and monitor
{{- else if and (or .management.ingress.enabled (ne .management.service.type "ClusterIP")) (not $.State.hasCredentials) }}
management.ingress, management.service.type: exposing the dashboard requires management.usersSecret or management.tokensSecret, or management.oidc
{{- else if and .scaleDownGuard.enabled (lt $.State.kubernetes 30) }}
scaleDownGuard.enabled: needs Kubernetes 1.30 or newer, but this is 1.{{ $.State.kubernetes }}
{{- else if and .zone.lookupNodes (not $.State.seesCluster) }}
zone.lookupNodes: needs cluster access, which this rendering does not have; set it to false
{{- else if and $encrypts (not .clusterSecret.enabled) }}
clusterEncryption: {{ .clusterEncryption }} needs the cluster secret; set clusterSecret.enabled=true
{{- else if and (ne $.State.encryption "disabled") $.State.secret.isShort }}
clusterEncryption: {{ $.State.encryption }} needs a cluster secret of at least 32 characters; name a longer one in clusterSecret.existingSecret, and set clusterSecret.formerSecret={{ $.State.secret.name }} if nodes are running
{{- else if and (eq $.State.encryption "required") (not $.State.secret.isRequired) }}
clusterEncryption: required needs clusterSecret.required=true; if nodes are running, first roll out clusterEncryption=permissive
{{- end }}
{{- end }}
{{- end }}

{{- define "covey.backupError" }}
{{- $backup := .Values.backup }}
{{- $tokens := .Values.management.tokensSecret }}
{{- /* The chart never generates this key, because it would be lost together with the Kubernetes cluster. */}}
{{- $lacksKey := not $backup.s3.existingSecret }}
{{- with $backup.s3.existingSecret }}{{ with lookup "v1" "Secret" $.Release.Namespace . }}
{{- $lacksKey = not (dig "data" "RCLONE_CRYPT_PASSWORD" "" .) }}
{{- end }}{{ end }}
{{- if and (or $backup.enabled .State.restores) (not (or $backup.volume $backup.s3.path)) }}
backup.volume: missing; expected a volume such as {persistentVolumeClaim: {claimName: backups}}, or backup.s3.path
{{- else if and $backup.enabled $backup.credentialsSecret (not (or .Values.management.usersSecret $tokens)) }}
backup.credentialsSecret: requires management.usersSecret or management.tokensSecret, which defines these credentials
{{- else if and $backup.enabled (not $backup.credentialsSecret) (or $tokens (not .State.seesCluster)) }}
backup.credentialsSecret: missing; the chart generates a token only with cluster access and without management.tokensSecret
{{- else if and .State.restores (not .State.seesCluster) }}
backup.restore: needs cluster access; use helm install, or restore manually as in docs/guides/deploy/kubernetes-gitops.md
{{- else if and .State.restores (not .Values.persistence.enabled) }}
backup.restore: requires persistence.enabled
{{- else if and (or $backup.enabled .State.restores) $backup.s3.path $backup.s3.encrypt $lacksKey }}
backup.s3.encrypt: requires backup.s3.existingSecret with the key RCLONE_CRYPT_PASSWORD, from `openssl rand -hex 32 | rclone obscure -`; keep a copy outside Kubernetes, because no backup file can be restored without it. For unencrypted files, set backup.s3.encrypt=false
{{- else if and $backup.promote $backup.drill }}
backup.promote: cannot be combined with backup.drill; set backup.promote=false for a drill, or set backup.drill=false to promote it
{{- else if and .State.failedRestore (not $backup.restore) }}
backup.restore: missing, but the restore of this release has failed; set it again, or delete the claim data-{{ .State.name }}-0 to start empty
{{- else if and (get .State.failedRestore "covey/drill") (not $backup.drill) }}
backup.drill: missing, but the failed restore was a drill; set it again, or delete the claim data-{{ .State.name }}-0 to restore production
{{- else if and .State.restores .Release.IsInstall }}
{{- range .State.claimsBeforeRestore }}
backup.restore: the volume claim {{ . }} exists; delete the nodes' claims to replace their data, or unset backup.restore to keep it
{{- end }}
{{- end }}
{{- end }}

{{/* The size of each existing volume claim of a node. */}}
{{- define "covey.claimSizes" }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- if regexMatch (printf "^data-%s-[0-9]+$" $.State.name) .metadata.name }}
{{ .metadata.name }}: {{ dig "status" "capacity" "storage" (dig "spec" "resources" "requests" "storage" 0 .) . }}
{{- end }}
{{- end }}
{{- end }}
