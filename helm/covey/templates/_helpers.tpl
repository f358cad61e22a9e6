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
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{- define "covey.authSecretName" -}}
{{- default (printf "%s-auth" (include "covey.fullname" .)) .Values.auth.existingSecret -}}
{{- end -}}

{{/* The initial cluster size. */}}
{{- define "covey.founders" -}}
{{- if .Values.autoscaling.enabled -}}
{{- int .Values.autoscaling.minReplicas -}}
{{- else -}}
{{- int .Values.replicaCount -}}
{{- end -}}
{{- end -}}

{{/* The installed StatefulSet. Empty on first install, or if Helm has no cluster access. */}}
{{- define "covey.installed" -}}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace (include "covey.fullname" .) | default dict | toJson -}}
{{- end -}}

{{/*
The StatefulSet's replica count. With autoscaling this is the current count, because Kubernetes resets a removed field
to 1. Empty when rendering without cluster access, so that a sync does not undo the autoscaler's changes.
*/}}
{{- define "covey.replicas" -}}
{{- $running := int (dig "spec" "replicas" 0 (include "covey.installed" . | fromJson)) -}}
{{- if not .Values.autoscaling.enabled -}}
{{- int .Values.replicaCount -}}
{{- else if $running -}}
{{- $running -}}
{{- else if include "covey.seesCluster" . -}}
{{- int .Values.autoscaling.minReplicas -}}
{{- end -}}
{{- end -}}

{{/*
Empty if Helm cannot look up the user's Secret, which means that it renders without cluster access, as in Argo CD.
*/}}
{{- define "covey.seesCluster" -}}
{{- if or (not .Values.auth.existingSecret) (lookup "v1" "Secret" .Release.Namespace .Values.auth.existingSecret) -}}true{{- end -}}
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
cluster.secret: clusterSecret.existingSecret
cluster.secret-required: clusterSecret.required
cluster.former-secret: clusterSecret.formerSecret
cluster.event-bus: clusterTls.existingSecret
cluster.enabled: replicaCount
cluster.host: the pod's address
cluster.port: the chart
cluster.event-bus-port: the chart
cluster.drain-on-stop: drain.enabled and drain.deadlineSeconds
cluster.members: the headless service
cluster.dns: the headless service
storage.directory: persistence
auth.allow-anonymous: auth.anonymous
auth.password-file: auth.password, auth.users or auth.existingSecret
{{- end -}}

{{/*
A majority of the initial nodes, which prevents split brain while the cluster forms. Afterwards the cluster tracks its
own size and this is only a lower bound. It does not grow on scale-up, which would restart all nodes, but shrinks if a
scale-down makes it too high.
*/}}
{{- define "covey.minimumMembers" -}}
{{- $majority := add1 (div (int (include "covey.founders" .)) 2) -}}
{{- $before := dig "cluster" "minimum-members" 0 (include "covey.configBefore" . | fromYaml) -}}
{{- if and $before (lt (int $before) (int $majority)) }}{{ int $before }}{{ else }}{{ $majority }}{{ end -}}
{{- end -}}

{{/* The installed configuration file. Empty on first install, or if Helm has no cluster access. */}}
{{- define "covey.configBefore" -}}
{{- $map := lookup "v1" "ConfigMap" .Release.Namespace (include "covey.fullname" .) | default dict -}}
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

{{- define "covey.generatedClusterSecretName" -}}
{{- printf "%s-cluster" (include "covey.fullname" .) -}}
{{- end -}}

{{/*
The name of the Secret with the cluster secret, or empty. It is generated only if Helm has cluster access or also
generates the client password. Otherwise each rendering would produce a new secret, and nodes would reject each other.
*/}}
{{- define "covey.clusterSecretName" -}}
{{- if and .Values.clusterSecret.enabled (include "covey.clustered" .) -}}
{{- if .Values.clusterSecret.existingSecret -}}
{{- .Values.clusterSecret.existingSecret -}}
{{- else if include "covey.seesCluster" . -}}
{{- include "covey.generatedClusterSecretName" . -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Whether the installed nodes require the cluster secret: true, false, or empty if they have none. */}}
{{- define "covey.clusterSecretBefore" -}}
{{- $present := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "covey.fullname" .) | default dict -}}
{{- range (dig "spec" "template" "spec" "containers" list $present) -}}
{{- range .env -}}
{{- if eq .name "COVEY_CLUSTER__SECRET_REQUIRED" -}}{{- .value -}}{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Running nodes receive a new secret in a rolling restart, during which they must still accept nodes without it.
*/}}
{{- define "covey.clusterSecretRequired" -}}
{{- $present := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "covey.fullname" .) | default dict -}}
{{- $running := int (dig "spec" "replicas" 0 $present) -}}
{{- $was := include "covey.clusterSecretBefore" . -}}
{{- $all := and (eq (dig "status" "currentRevision" "" $present) (dig "status" "updateRevision" "-" $present)) (eq (int (dig "status" "readyReplicas" 0 $present)) $running) -}}
{{- if ne (toString .Values.clusterSecret.required) "" -}}
{{- .Values.clusterSecret.required -}}
{{- else -}}
{{- or (eq $running 0) (eq $was "true") (and (eq $was "false") $all) -}}
{{- end -}}
{{- end -}}

{{/*
The node's configuration file: the `config` value merged with the chart's settings. Nodes discover each other through
the headless Service.
*/}}
{{- define "covey.config" -}}
{{- $listeners := include "covey.listeners" . | fromYaml -}}
{{- $management := dict "host" "0.0.0.0" "port" 8080 -}}
{{- if .Values.management.usersSecret -}}
{{- $_ := set $management "users-file" "/etc/covey/management/users/users" -}}
{{- $_ := set $management "operators" .Values.management.operators -}}
{{- end -}}
{{- if .Values.management.tokensSecret -}}
{{- $_ := set $management "tokens-file" "/etc/covey/management/tokens/tokens" -}}
{{- end -}}
{{- $cluster := dict "enabled" false -}}
{{- $defaults := dict "name" (include "covey.fullname" .) -}}
{{- if include "covey.clustered" . -}}
{{- $cluster = dict "enabled" true "port" 5701 "event-bus-port" 5702 -}}
{{- $_ := set $cluster "dns" (include "covey.headlessName" .) -}}
{{- $_ := set $defaults "minimum-members" (include "covey.minimumMembers" . | int) -}}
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
{{- if or .Values.management.usersSecret .Values.management.tokensSecret -}}
{{- $_ := set $overridable "management" (dict "trust-local" false) -}}
{{- end -}}
{{- toYaml (mustMergeOverwrite $overridable (deepCopy .Values.config) $owned) -}}
{{- end -}}
