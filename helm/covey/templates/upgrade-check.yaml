{{- /*
Runs `covey check` with the new image and values before an upgrade changes anything. Argo CD runs it before each sync.
It runs before the upgrade creates its objects, so it must not depend on one that may be new. It does not run before a
rollback, because a failure there leaves the release pending, and Helm then rejects every upgrade.
*/ -}}
{{- include "covey.fillDefaults" . -}}
{{- if and .Values.checkBeforeUpgrade (not (include "covey.isStopped" .)) }}
{{- $name := printf "%s-check" (include "covey.fullname" .) }}
{{- $pod := include "covey.checkPod" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  covey.yaml: |
    {{- include "covey.config" . | nindent 4 }}
  start.sh: |
    {{- include "covey.startScript" . | nindent 4 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* `kubectl apply` ignores hooks, and cannot change a Job. */}}
  name: {{ $name }}{{ if not (include "covey.seesCluster" .) }}-{{ print $pod (include "covey.config" .) | sha256sum | trunc 8 }}{{ end }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 3600
  template:
    {{- $pod | nindent 4 }}
{{- end }}

{{- define "covey.checkPod" -}}
{{- $fileOnly := or .Values.envFrom .Values.extraVolumes .Values.extraVolumeMounts .Values.initContainers -}}
{{- range .Values.extraEnv }}{{- $fileOnly = or $fileOnly .valueFrom }}{{- end -}}
{{- $mounts := ternary list (include "covey.secretMounts" . | fromYamlArray) (not (empty $fileOnly)) -}}
{{- $sources := ternary list (include "covey.secretSources" . | fromYamlArray) (not (empty $fileOnly)) -}}
metadata:
  labels:
    {{- include "covey.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: check
    sidecar.istio.io/inject: "false"
    {{- with mustMerge (dict) .Values.podLabels .Values.commonLabels }}
    {{- with omit . "sidecar.istio.io/inject" }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- end }}
  annotations:
    linkerd.io/inject: disabled
spec:
  restartPolicy: Never
  {{- /* The account may have pull secrets, but the upgrade may be about to create it. */}}
  {{- $account := include "covey.serviceAccountName" . }}
  {{- if or (not .Values.serviceAccount.create) (eq $account (dig "spec" "template" "spec" "serviceAccountName" "" (include "covey.installed" . | fromJson))) }}
  serviceAccountName: {{ $account }}
  {{- end }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- include "covey.podSettings" . | trim | nindent 2 }}
  containers:
    - name: check
      image: {{ include "covey.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        - sh
        - -ec
        - |
          {{- if not $fileOnly }}
          missing=
          {{- range $index, $source := $sources }}
          {{- if not $source.secret.optional }}
          [ -n "$(ls {{ (index $mounts $index).mountPath }})" ] || missing="$missing {{ $source.secret.secretName }}"
          {{- end }}
          {{- end }}
          [ -n "$missing" ] || exec sh /etc/covey/check/start.sh check --config /etc/covey/check/covey.yaml >/dev/null
          echo "covey: checking only the keys and values, because Secrets do not exist yet:$missing"
          {{- end }}
          case $(covey check --help) in
            *--file-only*) exec covey check --file-only --config /etc/covey/check/covey.yaml ;;
            *) echo "covey: nothing was checked, because this image has no covey check --file-only" ;;
          esac
      {{- if not $fileOnly }}
      env:
        {{- include "covey.environment" . | nindent 8 }}
      {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      resources:
        requests: {cpu: 50m, memory: 128Mi}
        {{- /* Some settings are checked against the heap, which follows from the limit. */}}
        {{- with dig "limits" dict (default dict .Values.resources) }}
        limits:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - {name: config, mountPath: /etc/covey/check, readOnly: true}
        - {name: tmp, mountPath: /tmp}
        {{- with $mounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: config
      configMap:
        name: {{ include "covey.fullname" . }}-check
    - name: tmp
      emptyDir: {}
    {{- range $sources }}
    {{- $_ := set .secret "optional" true }}
    - {{ toYaml . | nindent 6 | trim }}
    {{- end }}
{{- end -}}
