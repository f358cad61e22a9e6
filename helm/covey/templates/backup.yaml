{{- include "covey.fillDefaults" . -}}
{{- if .Values.backup.enabled }}
{{- $name := include "covey.backupName" . }}
{{- if not .Values.backup.credentialsSecret }}
{{- $present := lookup "v1" "Secret" .Release.Namespace $name | default dict }}
{{- $token := dig "data" "credentials" (randAlphaNum 48 | b64enc) $present | b64dec }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
type: Opaque
data:
  credentials: {{ $token | b64enc }}
  tokens: {{ printf "operate %s\n" $token | b64enc }}
---
{{- end }}
apiVersion: {{ ternary "batch/v1" "batch/v1beta1" (semverCompare ">=1.21-0" .Capabilities.KubeVersion.Version) }}
kind: CronJob
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
spec:
  {{- if include "covey.isStopped" . }}
  suspend: true
  {{- end }}
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        metadata:
          labels:
            {{- include "covey.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          restartPolicy: Never
          serviceAccountName: {{ include "covey.serviceAccountName" . }}
          automountServiceAccountToken: false
          enableServiceLinks: false
          {{- include "covey.podSettings" . | trim | nindent 10 }}
          containers:
            - name: backup
              image: {{ include "covey.image" . | quote }}
              imagePullPolicy: {{ .Values.image.pullPolicy }}
              command:
                - sh
                - -ec
                - |
                  cd /backups
                  covey backup --management http://{{ include "covey.managementName" . }}:8080 \
                    --to "{{ include "covey.fullname" . }}-$(date -u +%Y%m%dT%H%M%SZ).backup"
                  # Old files are deleted only after a successful backup.
                  ls -r {{ include "covey.fullname" . }}-????????T??????Z.backup | tail -n +{{ add1 .Values.backup.keep }} | xargs -r rm -v
              env:
                - name: COVEY_CREDENTIALS_FILE
                  value: /etc/covey/backup/credentials
              {{- with .Values.backup.resources }}
              resources:
                {{- toYaml . | nindent 16 }}
              {{- end }}
              {{- with .Values.securityContext }}
              securityContext:
                {{- toYaml . | nindent 16 }}
              {{- end }}
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: credentials
                  mountPath: /etc/covey/backup
                  readOnly: true
                - name: tmp
                  mountPath: /tmp
          volumes:
            - name: backups
              {{- toYaml .Values.backup.volume | nindent 14 }}
            - name: credentials
              secret:
                secretName: {{ default $name .Values.backup.credentialsSecret }}
                defaultMode: 288
            - name: tmp
              emptyDir: {}
{{- end }}
