{{- include "covey.render" (list . "covey.rollbackCheck") }}

{{- /*
Helm runs the hooks of the revision that it rolls back to, so this Job has the image and the hold that would return.
A failure leaves the release pending, so the Job fails only if that revision cannot read the data.
*/}}
{{- define "covey.rollbackCheck" }}
{{- if and .Values.checkBeforeUpgrade .State.seesCluster (not .State.hasOlderImage) (not .State.stopped) }}
{{- $labels := dict "app.kubernetes.io/component" "check" "sidecar.istio.io/inject" "false" }}
{{- $hold := toString .Values.formatVersion | replace "auto" "" | default (get (default dict .Values.config.cluster) "format-version") | default "auto" | toString }}
apiVersion: batch/v1
kind: Job-check
metadata:
  name: {{ .State.name }}-rollback-check
  annotations: {{ set (include "covey.hook" (list "pre-rollback" 0) | fromYaml) "helm.sh/hook-output-log-policy" "hook-failed" | toJson }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{ merge $labels .State.nodeLabels .Values.podLabels .Values.commonLabels | toJson }}
      annotations: {linkerd.io/inject: disabled}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ include "covey.serviceAccountName" . }}
      {{- include "covey.podSettings" . | nindent 6 }}
      containers:
        - name: check
          {{- include "covey.container" . | nindent 10 }}
          {{- include "covey.smallResources" . | nindent 10 }}
          command:
            - sh
            - -c
            - covey kubernetes check-rollback --host {{ .State.name }}-headless --port 8080 --hold {{ squote $hold }} || [ $? != 3 ]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{name: tmp, mountPath: /tmp}]
      volumes: [{name: tmp, emptyDir: {}}]
{{- end }}
{{- end }}
