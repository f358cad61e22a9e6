{{- include "covey.render" (list . "covey.backup") }}

{{- define "covey.backup" }}
{{- $backup := .Values.backup }}
{{- if $backup.enabled }}
{{- if not $backup.credentialsSecret }}
{{- $token := lookup "v1" "Secret" .Release.Namespace .State.tokensSecret | dig "data" "credentials" (randAlphaNum 48 | b64enc) }}
apiVersion: v1
kind: Secret-backup
type: Opaque
data: {credentials: {{ $token }}, tokens: {{ printf "operate %s\n" (b64dec $token) | b64enc }}}
{{- end }}
---
apiVersion: batch/v1{{ if lt .State.kubernetes 21 }}beta1{{ end }}
kind: CronJob-backup
spec:
  suspend: {{ .State.stopped | default "null" }}
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # A Job that is Pending or stalled would otherwise block all later ones.
      activeDeadlineSeconds: 14400
      template:
        {{- include "covey.storePod" (list . "backup") | nindent 8 }}
{{- end }}
{{- if .State.restores }}
{{- $events := "pre-install,pre-upgrade" }}
{{- if not .State.claimsBeforeRestore }}
---
# The first node's volume. The default delete policy would delete an existing claim of this name.
{{- $hook := dict "helm.sh/hook" $events "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "hook-failed" }}
{{- if .Values.backup.drill }}{{ $_ := set $hook "covey/drill" "true" }}{{ end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ .State.name }}-0
  labels: {{ toJson .State.nodeLabels }}
  annotations: {{ merge $hook .Values.persistence.annotations | toJson }}
{{- include "covey.claimSpec" .Values.persistence }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap-restore
metadata: {annotations: {{ include "covey.hook" (list $events -1) }}}
data: {covey.yaml: {{ toJson .State.file }}}
---
# A completed pod would prevent the deletion of the claim, so the Job is deleted and leaves its log on the volume.
apiVersion: batch/v1
kind: Job-restore
metadata:
  annotations: {{ set (include "covey.hook" (list $events 0) | fromYaml) "helm.sh/hook-output-log-policy" "hook-failed" | toJson }}
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 3600
  template:
    {{- include "covey.storePod" (list . "restore") | nindent 4 }}
{{- end }}
{{- end }}

{{/* The pod that writes or reads backup files. Takes (list $ "backup") or (list $ "restore"). */}}
{{- define "covey.storePod" }}
{{- $task := last . }}
{{- $restores := eq $task "restore" }}
{{- with first . }}
{{- $name := .State.name }}
{{- $backup := .Values.backup }}
{{- $s3 := $backup.s3 }}
{{- $location := or (and $s3.path $s3.encrypt ":crypt:") (and $s3.path (print ":s3:" $s3.path)) "/backups" }}
{{- $store := printf "--prefix %s --store %s" $name $location }}
{{- $labels := set (include "covey.labels" . | fromYaml) "app.kubernetes.io/component" $task }}
metadata:
  # A mesh's proxy never exits, so the pod finishes only if it is a native sidecar, which needs Kubernetes 1.29.
  annotations:
    {{- if ge .State.kubernetes 29 }}
    sidecar.istio.io/nativeSidecar: "true"
    {{- range list "config.alpha" "config.beta" "config" }}
    {{ . }}.linkerd.io/proxy-enable-native-sidecar: "true"
    {{- end }}
    # Linkerd rejects a native sidecar with this delay, which the namespace may have for the nodes.
    config.alpha.linkerd.io/proxy-wait-before-exit-seconds: "0"
    {{- else }}
    linkerd.io/inject: disabled
    {{- $_ := set $labels "sidecar.istio.io/inject" "false" }}
    {{- end }}
  labels: {{ toJson $labels }}
spec:
  restartPolicy: Never
  {{- include "covey.podSettings" . | nindent 2 }}
  {{- if not (and $restores .Values.serviceAccount.create) }}
  serviceAccountName: {{ include "covey.serviceAccountName" . }}
  {{- end }}
  {{- if $restores }}
  # The volume is provisioned where this pod runs, which must be a machine that the node may use.
  affinity: {{ pick (default dict .Values.affinity) "nodeAffinity" | toJson }}
  {{- end }}
  {{- if $s3.path }}
  initContainers:
    - name: copy-rclone
      image: {{ include "covey.inRegistry" (list . $s3.image) | quote }}
      command: [sh, -c, 'cp "$(command -v rclone)" /tmp']
      resources: {{ toJson $backup.resources }}
      securityContext: {{ toJson .Values.securityContext }}
      volumeMounts: [{name: tmp, mountPath: /tmp}]
  {{- end }}
  containers:
    - name: {{ $task }}
      {{- include "covey.container" . | nindent 6 }}
      resources: {{ ternary .Values.resources $backup.resources $restores | toJson }}
      command:
        - sh
        - -ec
        - |
          PATH=$PATH:/tmp
          {{- if $s3.path }}
          {{- include "covey.rcloneDefaults" $s3 | nindent 10 }}
          {{- end }}
          {{- if $restores }}
          trap 'cat /data/restore.log' EXIT
          covey restore {{ $store }} --from {{ $backup.restore }} --config /etc/covey/restore/covey.yaml --data /data/node --node {{ $name }}-0
            {{- if .State.clustered }} --cluster {{ squote .State.config.cluster.name }}{{ end }}
            {{- with int .State.config.cluster.partitions }} --partitions {{ . }}{{ end }}
            {{- if $backup.drill }} --drill{{ end }} >/data/restore.log 2>&1
          {{- else }}
          exec covey backup {{ $store }} --keep {{ $backup.keep }} --staging /backups \
            --management {{ $name }}-management:8080 --credentials /etc/covey/backup/credentials
          {{- end }}
      {{- $variables := dict "COVEY_CLUSTER_FORMAT_VERSION" (and $restores (toString .Values.formatVersion | replace "auto" "")) }}
      {{- if $s3.path }}
      envFrom: [{{ with $s3.existingSecret }}{secretRef: {name: {{ . }}}}{{ end }}]
      {{- $_ := merge $variables (dict "RCLONE_CONFIG" "/dev/null" "RCLONE_S3_ENDPOINT" $s3.endpoint "RCLONE_S3_REGION" $s3.region) }}
      {{- $_ := set $variables "AWS_EC2_METADATA_DISABLED" (toString (not (empty $s3.existingSecret))) }}
      {{- end }}
      env: [{{ range $name, $value := $variables }}{{ if $value }}{name: {{ $name }}, value: {{ quote $value }}},{{ end }}{{ end }}]
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: backups, mountPath: /backups, readOnly: {{ $restores }}}
        - {name: settings, mountPath: /etc/covey/{{ $task }}, readOnly: true}
        {{- if $restores }}
        - {name: data, mountPath: /data}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- /* A restore from S3 streams the file. */}}
    {{- $volume := and (not (and $restores $s3.path)) $backup.volume | default (dict "emptyDir" dict) }}
    - {{ set (deepCopy $volume) "name" "backups" | toJson }}
    {{- if $restores }}
    - {name: settings, configMap: {name: {{ $name }}-restore}}
    - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
    {{- else }}
    - {name: settings, secret: {secretName: {{ default .State.tokensSecret $backup.credentialsSecret }}, defaultMode: 288}}
    {{- end }}
{{- end }}
{{- end }}

{{/* These are set by the script, because a variable of the container would override the Secret. Takes backup.s3. */}}
{{- define "covey.rcloneDefaults" -}}
provider=AWS
[ -z "${RCLONE_S3_ENDPOINT:-}" ] || provider=Other
export RCLONE_S3_PROVIDER="${RCLONE_S3_PROVIDER:-$provider}"
export RCLONE_S3_ENV_AUTH="${RCLONE_S3_ENV_AUTH:-true}" RCLONE_S3_NO_CHECK_BUCKET="${RCLONE_S3_NO_CHECK_BUCKET:-true}"
{{- if .encrypt }}
if [ -z "${RCLONE_CRYPT_PASSWORD:-}" ]; then
  echo "covey: backup.s3.encrypt needs the key RCLONE_CRYPT_PASSWORD in the Secret {{ .existingSecret }}; for unencrypted files, set it to false" && exit 2
fi
export RCLONE_CRYPT_REMOTE=:s3:{{ .path }} RCLONE_CRYPT_FILENAME_ENCRYPTION="${RCLONE_CRYPT_FILENAME_ENCRYPTION:-off}"
{{- else }}
[ -z "${RCLONE_CRYPT_PASSWORD:-}" ] || echo "covey: RCLONE_CRYPT_PASSWORD is ignored, because backup.s3.encrypt is false"
{{- end }}
{{- end }}
