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
initContainers:
  {{- with .Values.initContainers }}
  {{- include "covey.containers" (dict "list" . "root" $) | nindent 2 }}
  {{- end }}
  # A pod keeps its own copy of the file, so that a restarted container does not read the values of a later upgrade.
  - name: copy-config
    image: {{ include "covey.image" . | quote }}
    imagePullPolicy: {{ .Values.image.pullPolicy }}
    command: [sh, -c, 'test -s /pod/covey.yaml || cat /release/covey.yaml >/pod/covey.yaml']
    {{- with .Values.resources }}
    resources:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with .Values.securityContext }}
    securityContext:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    volumeMounts:
      - {name: config, mountPath: /release, readOnly: true}
      - {name: pod-config, mountPath: /pod}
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
      {{- if .Values.hotReload }}
      {{- /* The ConfigMap has this key only while it differs from the pod's file in nothing but reloadable settings. */}}
      - name: POD_CHECKSUM
        valueFrom:
          fieldRef:
            fieldPath: metadata.annotations['checksum/config']
      - name: COVEY_NODE_CONFIG_SOURCE
        value: /etc/covey/release/$(POD_CHECKSUM).yaml
      {{- end }}
      {{- if include "covey.watchesReplicas" . }}
      - name: COVEY_CLUSTER_STATEFUL_SET
        value: {{ include "covey.fullname" . }}
      {{- end }}
      {{- include "covey.environment" . | nindent 6 }}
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
      {{- include "covey.killingProbe" (list . .Values.startupProbe) | nindent 6 }}
    livenessProbe:
      httpGet:
        path: /health/live
        port: management
      {{- include "covey.killingProbe" (list . .Values.livenessProbe) | nindent 6 }}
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
      - name: pod-config
        mountPath: /etc/covey/covey.yaml
        subPath: covey.yaml
      - name: config
        mountPath: /etc/covey/start.sh
        subPath: start.sh
        readOnly: true
      - name: config
        mountPath: /etc/covey/release
        readOnly: true
      {{- if include "covey.watchesReplicas" . }}
      - name: kubernetes-api
        mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        readOnly: true
      {{- end }}
      {{- include "covey.secretMounts" . | nindent 6 }}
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
  - name: pod-config
    emptyDir: {}
  {{- if include "covey.watchesReplicas" . }}
  {{- /* Unlike automountServiceAccountToken, this gives the token to no other container. */}}
  - name: kubernetes-api
    projected:
      sources:
        - serviceAccountToken: {path: token}
        - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
        - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
  {{- end }}
  {{- include "covey.secretSources" . | nindent 2 }}
  - name: tmp
    emptyDir: {}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* A failed probe must not wait for the pod's grace period, which is long enough for any drain. Takes (list $ PROBE). */}}
{{- define "covey.killingProbe" -}}
{{- $root := first . -}}
{{- $grace := dict "terminationGracePeriodSeconds" (min 150 (int $root.Values.terminationGracePeriodSeconds)) -}}
{{- toYaml (merge (dict) (last .) (ternary $grace (dict) (semverCompare ">=1.25-0" $root.Capabilities.KubeVersion.Version))) -}}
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
