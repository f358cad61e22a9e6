{{/* The pod of a node. */}}
{{- define "covey.podSpec" -}}
serviceAccountName: {{ include "covey.serviceAccountName" . }}
automountServiceAccountToken: false
# The Service variables that Kubernetes injects would collide with Covey's own if the release is named covey.
enableServiceLinks: false
terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
{{- include "covey.podSettings" . }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- include "covey.affinity" . }}
{{- with .Values.topologySpreadConstraints }}
topologySpreadConstraints:
  {{- range . }}
  - {{ toYaml (merge (dict) . (dict "labelSelector" (dict "matchLabels" (include "covey.nodeLabels" $ | fromYaml)))) | nindent 4 | trim }}
  {{- end }}
{{- end }}
{{- with .Values.initContainers }}
initContainers:
  {{- include "covey.containers" (dict "list" . "root" $) | nindent 2 }}
{{- end }}
containers:
  - name: covey
    image: {{ include "covey.image" . | quote }}
    imagePullPolicy: {{ .Values.image.pullPolicy }}
    command: [sh, /etc/covey/start.sh]
    args: [start, --config, /etc/covey/covey.yaml]
    {{- with .Values.envFrom }}
    envFrom:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    env:
      - name: COVEY_NODE__NAME
        valueFrom:
          fieldRef:
            fieldPath: metadata.name
      {{- if include "covey.clustered" . }}
      - name: COVEY_CLUSTER__HOST
        valueFrom:
          fieldRef:
            fieldPath: status.podIP
      {{- if .Values.zone.enabled }}
      - name: POD_ZONE
        valueFrom:
          fieldRef:
            fieldPath: metadata.labels['{{ .Values.zone.label }}']
      - name: MACHINE_NAME
        valueFrom:
          fieldRef:
            fieldPath: spec.nodeName
      {{- end }}
      {{- end }}
      {{- $format := toString (default "auto" .Values.formatVersion) }}
      {{- if ne $format "auto" }}
      {{- /* Covey 0.1 ignores this spelling, so the value can stay while the image is rolled back. */}}
      - name: COVEY_CLUSTER_FORMAT_VERSION
        value: {{ $format | quote }}
      {{- end }}
      {{- if eq (toString .Values.rebalance) "auto" }}
      {{- /* Covey 0.1 ignores this spelling too. */}}
      - name: COVEY_CLUSTER_REBALANCE
        value: auto
      {{- end }}
      {{- /* A standalone node cannot be drained. It stops with its pod and recovers its data from the volume. */}}
      {{- if and .Values.drain.enabled (include "covey.clustered" .) }}
      - name: COVEY_CLUSTER__DRAIN_ON_STOP
        value: {{ .Values.drain.deadlineSeconds | quote }}
      {{- end }}
      {{- if include "covey.clusterSecretName" . }}
      - name: COVEY_CLUSTER__SECRET_FILE
        value: /etc/covey/cluster/secret
      - name: COVEY_CLUSTER__SECRET_REQUIRED
        value: {{ include "covey.clusterSecretRequired" . | quote }}
      {{- $encryption := include "covey.encryption" . }}
      {{- if ne $encryption "disabled" }}
      {{- /* An earlier image rejects the first name and ignores the second, which is compatible with disabled. */}}
      - name: {{ ternary "COVEY_CLUSTER__ENCRYPTION" "COVEY_CLUSTER_ENCRYPTION" (eq $encryption "required") }}
        value: {{ $encryption }}
      {{- end }}
      {{- if .Values.clusterSecret.formerSecret }}
      - name: COVEY_CLUSTER__FORMER_SECRET_FILE
        value: /etc/covey/cluster-former/secret
      {{- end }}
      {{- end }}
      {{- range $sink, $keys := .Values.sinkSecrets }}
      {{- range $key, $secret := $keys }}
      - name: {{ printf "COVEY_SINKS__%s__%s_FILE" $sink (trimSuffix "-file" $key) | upper | replace "-" "_" }}
        value: /etc/covey/sinks/{{ $secret.name }}/{{ $secret.key }}
      {{- end }}
      {{- end }}
      {{- with .Values.javaOptions }}
      - name: COVEY_JAVA_OPTS
        value: {{ . | quote }}
      {{- end }}
      {{- with .Values.extraEnv }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
    ports:
      {{- range include "covey.clientPorts" . | fromYamlArray }}
      - name: {{ .target }}
        containerPort: {{ .container }}
      {{- end }}
      - name: management
        containerPort: 8080
      - name: hazelcast
        containerPort: 5701
      - name: event-bus
        containerPort: 5702
    startupProbe:
      httpGet:
        path: /health/live
        port: management
      {{- toYaml .Values.startupProbe | nindent 6 }}
    livenessProbe:
      httpGet:
        path: /health/live
        port: management
      {{- toYaml .Values.livenessProbe | nindent 6 }}
    readinessProbe:
      httpGet:
        path: /health/ready
        port: management
      {{- toYaml .Values.readinessProbe | nindent 6 }}
    {{- with .Values.resources }}
    resources:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with .Values.securityContext }}
    securityContext:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    volumeMounts:
      - name: data
        mountPath: /data
      - name: config
        mountPath: /etc/covey/covey.yaml
        subPath: covey.yaml
        readOnly: true
      - name: config
        mountPath: /etc/covey/start.sh
        subPath: start.sh
        readOnly: true
      - name: auth
        mountPath: /etc/covey/auth
        readOnly: true
      {{- range include "covey.secretVolumes" . | fromYamlArray }}
      - name: {{ .name }}
        mountPath: /etc/covey/{{ .path }}
        readOnly: true
      {{- end }}
      - name: tmp
        mountPath: /tmp
      {{- with .Values.extraVolumeMounts }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
  {{- with .Values.sidecars }}
  {{- include "covey.containers" (dict "list" . "root" $) | nindent 2 }}
  {{- end }}
volumes:
  {{- if not .Values.persistence.enabled }}
  - name: data
    emptyDir:
      sizeLimit: {{ .Values.persistence.size }}
  {{- end }}
  - name: config
    configMap:
      name: {{ include "covey.fullname" . }}
  - name: auth
    secret:
      secretName: {{ include "covey.authSecretName" . }}
      defaultMode: 288 # 0440: readable by the pod's group
      items:
        - key: passwords
          path: passwords
  {{- range include "covey.secretVolumes" . | fromYamlArray }}
  - name: {{ .name }}
    secret:
      secretName: {{ .secret }}
      defaultMode: 288
      {{- if .optional }}
      optional: true
      {{- end }}
      {{- if eq .secret (include "covey.clusterTokenName" $) }}
      items:
        - key: token
          path: secret
      {{- end }}
  {{- end }}
  - name: tmp
    emptyDir: {}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* What the pods of nodes, jobs and tests have in common. */}}
{{- define "covey.podSettings" -}}
{{- with include "covey.pullSecrets" . }}
imagePullSecrets:
  {{- . | nindent 2 }}
{{- end }}
{{- $context := deepCopy (default dict .Values.podSecurityContext) }}
{{- /* OpenShift rejects a pod whose ids are outside the range of its namespace. */}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- range $id := list "runAsUser" "runAsGroup" "fsGroup" }}
{{- if eq (int (get $context $id)) 10001 }}{{- $_ := unset $context $id }}{{- end }}
{{- end }}
{{- end }}
{{- with $context }}
securityContext:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The operator's containers, with the chart's security context as the default. Takes (dict "list" LIST "root" $). */}}
{{- define "covey.containers" -}}
{{- $containers := list -}}
{{- range .list -}}
{{- $container := deepCopy . -}}
{{- if and $.root.Values.securityContext (not (hasKey . "securityContext")) -}}
{{- $_ := set $container "securityContext" $.root.Values.securityContext -}}
{{- end -}}
{{- $containers = append $containers $container -}}
{{- end -}}
{{- toYaml $containers -}}
{{- end -}}

{{/*
The Secrets other than the password file. Each is mounted as a directory, so that running nodes see updates.
*/}}
{{- define "covey.secretVolumes" -}}
{{- $volumes := list -}}
{{- with include "covey.clusterSecretName" . }}{{- $volumes = append $volumes (dict "name" "cluster-secret" "path" "cluster" "secret" .) }}{{- end -}}
{{- if and .Values.clusterSecret.formerSecret (include "covey.clusterSecretName" .) -}}
{{- $volumes = append $volumes (dict "name" "cluster-former-secret" "path" "cluster-former" "secret" .Values.clusterSecret.formerSecret) -}}
{{- else if include "covey.usesClusterToken" . -}}
{{- /* Running nodes may still use a secret that Helm has generated. */ -}}
{{- $volumes = append $volumes (dict "name" "cluster-former-secret" "path" "cluster-former" "secret" (include "covey.generatedClusterSecretName" .) "optional" true) -}}
{{- end -}}
{{- if and .Values.clusterTls.existingSecret (include "covey.clustered" .) -}}
{{- $volumes = append $volumes (dict "name" "cluster-tls" "path" "cluster-tls" "secret" .Values.clusterTls.existingSecret) -}}
{{- end -}}
{{- with .Values.tls.existingSecret }}{{- $volumes = append $volumes (dict "name" "tls" "path" "tls" "secret" .) }}{{- end -}}
{{- if and .Values.tls.clientCaSecret (ne .Values.tls.clientCertificates "none") -}}
{{- $volumes = append $volumes (dict "name" "client-ca" "path" "client-ca" "secret" .Values.tls.clientCaSecret) -}}
{{- end -}}
{{- with .Values.management.usersSecret }}{{- $volumes = append $volumes (dict "name" "management-users" "path" "management/users" "secret" .) }}{{- end -}}
{{- with include "covey.tokensSecretName" . }}{{- $volumes = append $volumes (dict "name" "management-tokens" "path" "management/tokens" "secret" .) }}{{- end -}}
{{- $sinkSecrets := list -}}
{{- range .Values.sinkSecrets }}{{- range . }}{{- $sinkSecrets = append $sinkSecrets .name }}{{- end }}{{- end -}}
{{- range $index, $name := uniq $sinkSecrets -}}
{{- $volumes = append $volumes (dict "name" (printf "sink-secret-%d" $index) "path" (printf "sinks/%s" $name) "secret" $name) -}}
{{- end -}}
{{- toYaml $volumes -}}
{{- end -}}

{{/*
The client ports: the container port, its name in the container and the Service, and its key under service.ports.
Listeners added in `config` have no such key and use the same port everywhere. Loopback listeners are not exposed.
*/}}
{{- define "covey.clientPorts" -}}
{{- $ports := list -}}
{{- if not .Values.tls.only -}}
{{- $ports = append $ports (dict "value" "mqtt" "scheme" "mqtt" "name" "tcp-mqtt" "target" "mqtt" "container" 1883) -}}
{{- if .Values.websocket.enabled -}}
{{- $ports = append $ports (dict "value" "websocket" "scheme" "ws" "name" "http-websocket" "target" "websocket" "container" 8083) -}}
{{- end -}}
{{- end -}}
{{- if .Values.tls.existingSecret -}}
{{- $ports = append $ports (dict "value" "mqtts" "scheme" "mqtts" "name" "tcp-mqtts" "target" "mqtts" "container" 8883) -}}
{{- if .Values.websocket.enabled -}}
{{- $ports = append $ports (dict "value" "wss" "scheme" "wss" "name" "https-websocket" "target" "wss" "container" 8084) -}}
{{- end -}}
{{- end -}}
{{- include "covey.nestConfig" . -}}
{{- $listeners := .Values.config.listeners -}}
{{- range $name := ternary $listeners dict (kindIs "map" $listeners) | keys | sortAlpha -}}
{{- $listener := index $listeners $name -}}
{{- $keys := ternary $listener dict (kindIs "map" $listener) -}}
{{- $port := int (default 0 $keys.port) -}}
{{- $here := regexMatch "^(localhost|127\\..*|::1|)$" (toString (default "" $keys.host)) -}}
{{- if and $port (not $here) (ne (toString $keys.enabled) "false") -}}
{{- $protocol := get (dict "websocket" "http" "secure-websocket" "https") (toString $keys.type) | default "tcp" -}}
{{- $scheme := get (dict "tls" "mqtts" "websocket" "ws" "secure-websocket" "wss") (toString $keys.type) | default "mqtt" -}}
{{- $ports = append $ports (dict "value" "" "scheme" $scheme "name" (printf "%s-%d" $protocol $port) "target" (printf "listener-%d" $port) "container" $port) -}}
{{- end -}}
{{- end -}}
{{- toYaml $ports -}}
{{- end -}}

{{/* The pod affinity and topology spread rules. */}}
{{- define "covey.affinity" -}}
{{- if .Values.affinity }}
affinity:
  {{- toYaml .Values.affinity | nindent 2 }}
{{- else if eq .Values.podAntiAffinityPreset "hard" }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            {{- include "covey.nodeLabels" . | nindent 12 }}
{{- else if eq .Values.podAntiAffinityPreset "soft" }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "covey.nodeLabels" . | nindent 14 }}
{{- end }}
{{- end -}}
