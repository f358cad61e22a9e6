{{- define "covey.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 50 | trimSuffix "-" -}}
{{- end -}}

{{/*
The base name of all objects, truncated to leave space for suffixes and for labels that Kubernetes derives from it.
*/}}
{{- define "covey.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 45 | trimSuffix "-" -}}
{{- else if contains (include "covey.name" .) .Release.Name -}}
{{- .Release.Name | trunc 45 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name (include "covey.name" .) | trunc 45 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "covey.headlessName" -}}
{{- printf "%s-headless" (include "covey.fullname" .) -}}
{{- end -}}

{{- define "covey.selectorLabels" -}}
app.kubernetes.io/name: {{ include "covey.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{/* The selector labels, which distinguish broker pods from the test pod. */}}
{{- define "covey.nodeLabels" -}}
{{ include "covey.selectorLabels" . }}
app.kubernetes.io/component: node
{{- end -}}

{{- define "covey.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{ include "covey.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "covey.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "covey.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "covey.image" -}}
{{- $repository := .Values.image.repository -}}
{{- with dig "imageRegistry" "" (default dict .Values.global) -}}
{{- /* As in Docker, the first component is a registry if it looks like a host name. */ -}}
{{- $repository = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" $repository "") -}}
{{- end -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" $repository .Values.image.digest -}}
{{- else -}}
{{- /* A number in a values file is a float, which only JSON prints without an exponent. */ -}}
{{- printf "%s:%s" $repository (default .Chart.AppVersion (default "" .Values.image.tag | toJson | trimAll "\"")) -}}
{{- end -}}
{{- end -}}

{{/* Charts write global.imagePullSecrets as names or as {name: ...}; both are accepted. */}}
{{- define "covey.pullSecrets" -}}
{{- $secrets := default list .Values.image.pullSecrets -}}
{{- range dig "imagePullSecrets" list (default dict .Values.global) -}}
{{- $secrets = append $secrets (ternary (dict "name" .) . (kindIs "string" .)) -}}
{{- end -}}
{{- with $secrets }}{{ toYaml (uniq .) }}{{ end -}}
{{- end -}}

{{- define "covey.authSecretName" -}}
{{- default (printf "%s-auth" (include "covey.fullname" .)) .Values.auth.existingSecret -}}
{{- end -}}

{{- define "covey.managementName" -}}
{{- printf "%s-management" (include "covey.fullname" .) -}}
{{- end -}}

{{- define "covey.backupName" -}}
{{- printf "%s-backup" (include "covey.fullname" .) -}}
{{- end -}}

{{/* The Secret with the API tokens: the operator's, the one generated for backups, or empty. */}}
{{- define "covey.tokensSecretName" -}}
{{- if .Values.management.tokensSecret -}}
{{- .Values.management.tokensSecret -}}
{{- else if and .Values.backup.enabled (not .Values.backup.credentialsSecret) -}}
{{- include "covey.backupName" . -}}
{{- end -}}
{{- end -}}

{{/* The initial cluster size. For a stopped release, it is the size before the stop. */}}
{{- define "covey.founders" -}}
{{- if .Values.autoscaling.enabled -}}
{{- int .Values.autoscaling.minReplicas -}}
{{- else if include "covey.isStopped" . -}}
{{- default 3 (int (include "covey.sizeBeforeStop" .)) -}}
{{- else -}}
{{- int .Values.replicaCount -}}
{{- end -}}
{{- end -}}

{{/*
An object in the release's namespace as JSON, or the list of its kind if the name is empty. Takes (list $ API KIND NAME).
Each lookup takes several requests, so the result is cached in the root context.
*/}}
{{- define "covey.lookup" -}}
{{- $root := first . -}}
{{- $key := printf "covey.lookup/%s" (join "/" (rest .)) -}}
{{- if not (hasKey $root $key) -}}
{{- $_ := set $root $key (lookup (index . 1) (index . 2) $root.Release.Namespace (index . 3) | default dict | toJson) -}}
{{- end -}}
{{- get $root $key -}}
{{- end -}}

{{/* The installed StatefulSet. Empty on first install, or if Helm has no cluster access. */}}
{{- define "covey.installed" -}}
{{- include "covey.lookup" (list . "apps/v1" "StatefulSet" (include "covey.fullname" .)) -}}
{{- end -}}

{{/*
Empty if Helm renders without cluster access, as in `helm template` and Argo CD. With access, a list is never an empty
map, even in a namespace that does not exist yet.
*/}}
{{- define "covey.seesCluster" -}}
{{- if ne (include "covey.lookup" (list . "apps/v1" "StatefulSet" "")) "{}" -}}true{{- end -}}
{{- end -}}

{{/* Empty for a standalone node. */}}
{{- define "covey.clustered" -}}
{{- if gt (int (include "covey.founders" .)) 1 -}}true{{- end -}}
{{- end -}}

{{/* The dotted keys of a map, one per line. Takes (dict "map" MAP "prefix" "a."). */}}
{{- define "covey.flatKeys" -}}
{{- $prefix := .prefix -}}
{{- range $key, $value := .map -}}
{{- if kindIs "map" $value -}}
{{- include "covey.flatKeys" (dict "map" $value "prefix" (printf "%s%s." $prefix $key)) -}}
{{- else -}}
{{- printf "%s%s\n" $prefix $key -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
A node reads `cluster.lease: 8s` like `cluster: {lease: 8s}`. This rewrites `config` to the second form in the sections
that the chart reads, so that both get the same checks, ports and defaults.
*/}}
{{- define "covey.nestConfig" -}}
{{- $config := .Values.config -}}
{{- range $section := list "cluster" "listeners" "management" -}}
{{- include "covey.nestKeys" (dict "map" $config "name" $section "path" "config") -}}
{{- end -}}
{{- if kindIs "map" $config.listeners -}}
{{- range $key := keys $config.listeners -}}
{{- include "covey.nestKeys" (dict "map" $config.listeners "name" (splitList "." $key | first) "path" "config.listeners") -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Moves each key NAME.REST of a map to the key REST of its map NAME. Takes (dict "map" MAP "name" NAME "path" TEXT). */}}
{{- define "covey.nestKeys" -}}
{{- range $key := keys .map | sortAlpha -}}
{{- $rest := trimPrefix (printf "%s." $.name) $key -}}
{{- if ne $rest $key -}}
{{- $nested := default dict (get $.map $.name) -}}
{{- if or (not (kindIs "map" $nested)) (hasKey $nested $rest) -}}
{{- fail (printf "%s: the key %s is also set under %s; set it once" $.path $key $.name) -}}
{{- end -}}
{{- $_ := set $.map $.name (set $nested $rest (index $.map $key)) -}}
{{- $_ := unset $.map $key -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Not empty if people or programs can authenticate at the management port. */}}
{{- define "covey.hasManagementCredentials" -}}
{{- include "covey.nestConfig" . -}}
{{- $configured := default dict .Values.config.management -}}
{{- $issuer := or (default dict .Values.management.oidc).issuer (get $configured "oidc.issuer") (default dict $configured.oidc).issuer -}}
{{- if or .Values.management.usersSecret .Values.management.tokensSecret $issuer }}true{{ end -}}
{{- end -}}

{{/* The configuration keys that the chart manages, each with the chart value that controls it. */}}
{{- define "covey.ownedKeys" -}}
node.name: the pod's name
{{- $listeners := dict "tcp" "service.ports.mqtt" "websocket" "websocket.enabled and service.ports.websocket" -}}
{{- if .Values.tls.existingSecret -}}
{{- $_ := set $listeners "tls" "tls.existingSecret and service.ports.mqtts" -}}
{{- $_ := set $listeners "secure-websocket" "tls.existingSecret and service.ports.wss" -}}
{{- end -}}
{{- $open := include "covey.listeners" . | fromYaml -}}
{{- range $name, $by := $listeners }}
{{- if hasKey $open $name }}
{{- range $key := list "type" "host" "port" "enabled" "certificate-file" "key-file" }}
listeners.{{ $name }}.{{ $key }}: {{ $by }}
{{- end }}
{{- range $key := list "client-ca-file" "client-certificates" }}
listeners.{{ $name }}.{{ $key }}: tls.clientCertificates
{{- end }}
{{- else }}
listeners.{{ $name }}: {{ $by }}
{{- end }}
{{- end }}
management.host: the chart
management.port: the chart
management.certificate-file: the probes, which speak HTTP
management.users-file: management.usersSecret
management.operators: management.operators
management.tokens-file: management.tokensSecret
{{- range $name, $_ := default dict .Values.management.oidc }}
management.oidc.{{ eq $name "existingSecret" | ternary "client-secret" (kebabcase $name) }}: management.oidc.{{ $name }}
{{- end }}
cluster.secret: clusterSecret.existingSecret
cluster.secret-required: clusterSecret.required
cluster.former-secret: clusterSecret.formerSecret
cluster.encryption: clusterEncryption
cluster.zone: zone.label
cluster.initial-members: replicaCount
cluster.event-bus: clusterTls.existingSecret
cluster.enabled: replicaCount
cluster.host: the pod's address
cluster.port: the chart
cluster.event-bus-port: the chart
cluster.drain-on-stop: drain.enabled and drain.deadlineSeconds
cluster.stateful-set: replicaWatch
node.config-source: hotReload
cluster.members: the headless service
cluster.dns: the headless service
storage.directory: persistence
auth.allow-anonymous: auth.anonymous
auth.password-file: auth.password, auth.users or auth.existingSecret
{{- end -}}

{{/* The installed configuration file. Empty on first install, or if Helm has no cluster access. */}}
{{- define "covey.configBefore" -}}
{{- $map := include "covey.lookup" (list . "v1" "ConfigMap" (include "covey.fullname" .)) | fromJson -}}
{{- dig "data" "covey.yaml" "" $map -}}
{{- end -}}

{{/* The listeners for clients. */}}
{{- define "covey.listeners" -}}
tcp: {type: tcp, host: 0.0.0.0, port: 1883{{ if .Values.tls.only }}, enabled: false{{ end }}}
{{- if and .Values.websocket.enabled (not .Values.tls.only) }}
websocket: {type: websocket, host: 0.0.0.0, port: 8083}
{{- end }}
{{- if .Values.tls.existingSecret }}
{{- $tls := dict "host" "0.0.0.0" "certificate-file" "/etc/covey/tls/tls.crt" "key-file" "/etc/covey/tls/tls.key" -}}
{{- if ne .Values.tls.clientCertificates "none" -}}
{{- $_ := set $tls "client-ca-file" (ternary "/etc/covey/client-ca/ca.crt" "/etc/covey/tls/ca.crt" (ne .Values.tls.clientCaSecret "")) -}}
{{- $_ := set $tls "client-certificates" .Values.tls.clientCertificates -}}
{{- end }}
tls: {{ merge (dict "type" "tls" "port" 8883) $tls | toJson }}
{{- if .Values.websocket.enabled }}
secure-websocket: {{ merge (dict "type" "secure-websocket" "port" 8084) $tls | toJson }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
The node's configuration file: the `config` value merged with the chart's settings. Nodes discover each other through
the headless Service.
*/}}
{{- define "covey.config" -}}
{{- include "covey.nestConfig" . -}}
{{- $listeners := include "covey.listeners" . | fromYaml -}}
{{- $management := dict "host" "0.0.0.0" "port" 8080 -}}
{{- if .Values.management.usersSecret -}}
{{- $_ := set $management "users-file" "/etc/covey/management/users/users" -}}
{{- $_ := set $management "operators" .Values.management.operators -}}
{{- end -}}
{{- if include "covey.tokensSecretName" . -}}
{{- $_ := set $management "tokens-file" "/etc/covey/management/tokens/tokens" -}}
{{- end -}}
{{- range $name, $value := omit (default dict .Values.management.oidc) "existingSecret" -}}
{{- $_ := set $management (printf "oidc.%s" (kebabcase $name)) $value -}}
{{- end -}}
{{- $cluster := dict "enabled" false -}}
{{- $defaults := dict "name" (include "covey.fullname" .) -}}
{{- if include "covey.clustered" . -}}
{{- $cluster = dict "enabled" true "port" 5701 "event-bus-port" 5702 -}}
{{- $_ := set $cluster "dns" (include "covey.headlessName" .) -}}
{{- /* Independent of replicaCount, so that scaling restarts no node. start.sh sets the initial quorum. */ -}}
{{- $_ := set $defaults "minimum-members" 2 -}}
{{- if .Values.clusterTls.existingSecret -}}
{{- $files := dict "certificate-file" "tls.crt" "key-file" "tls.key" "ca-file" "ca.crt" -}}
{{- range $key, $file := $files }}{{- $_ := set $files $key (printf "/etc/covey/cluster-tls/%s" $file) }}{{- end -}}
{{- $_ := set $cluster "event-bus" $files -}}
{{- end -}}
{{- end -}}
{{- $owned := dict
    "listeners" $listeners
    "management" $management
    "cluster" $cluster
    "storage" (dict "directory" "/data/node")
    "auth" (dict "password-file" "/etc/covey/auth/passwords" "allow-anonymous" .Values.auth.anonymous) -}}
{{- $overridable := dict "cluster" $defaults -}}
{{- /* A service-mesh sidecar forwards requests from other pods over loopback. */ -}}
{{- if include "covey.hasManagementCredentials" . -}}
{{- $_ := set $overridable "management" (dict "trust-local" false) -}}
{{- else if include "covey.tokensSecretName" . -}}
{{- /* Only the backup has a token, so `kubectl port-forward` must keep working without one. */ -}}
{{- $_ := set $overridable "management" (dict "trust-local" true) -}}
{{- end -}}
{{- toYaml (mustMergeOverwrite $overridable (deepCopy .Values.config) $owned) -}}
{{- end -}}

{{/* Converts a duration such as 5s to milliseconds. Any other value is returned unchanged. */}}
{{- define "covey.milliseconds" -}}
{{- $text := toString . | nospace -}}
{{- $number := regexFind "^[0-9.]+" $text -}}
{{- with get (dict "us" 0.001 "ms" 1 "s" 1000 "m" 60000) (trimPrefix $number $text) -}}
{{- mulf $number . -}}
{{- else -}}
{{- $text -}}
{{- end -}}
{{- end -}}
