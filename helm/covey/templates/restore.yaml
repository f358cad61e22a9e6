{{- include "covey.fillDefaults" . -}}
{{- if include "covey.restores" . }}
{{- $name := include "covey.fullname" . }}
{{- $cluster := (include "covey.config" . | fromYaml).cluster }}
# The first node's volume, under the name that the StatefulSet will look for.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.nodeLabels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-1"
    # The default policy would delete an existing claim of this name.
    helm.sh/hook-delete-policy: hook-failed
    {{- with .Values.persistence.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  accessModes:
    {{- toYaml .Values.persistence.accessModes | nindent 4 }}
  {{- with .Values.persistence.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.persistence.size }}
---
# Runs before Helm creates the nodes, and stays so that its log can be read.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0
  # A pod that has completed still prevents the deletion of its claims.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        {{- include "covey.labels" . | nindent 8 }}
        app.kubernetes.io/component: restore
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "covey.podSettings" . | trim | nindent 6 }}
      {{- /* The volume is provisioned where this pod runs, which must be a machine that the node may use. */}}
      {{- with dig "nodeAffinity" dict (default dict .Values.affinity) }}
      affinity:
        nodeAffinity:
          {{- toYaml . | nindent 10 }}
      {{- end }}
      containers:
        - name: restore
          image: {{ include "covey.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - sh
            - -ec
            - |
              cd /backups
              file={{ squote .Values.backup.restore }}
              [ "$file" != latest ] || file=$(ls {{ $name }}-????????T??????Z.backup | tail -n 1)
              if [ ! -f "$file" ]; then
                echo "backup.restore: '{{ .Values.backup.restore }}' was not found; the volume has:" $(ls) >&2
                exit 2
              fi
              echo "restoring $file"
              exec covey restore --from "$file" --data /data/node --node {{ $name }}-0
                {{- if $cluster.enabled }} --cluster {{ squote $cluster.name }}{{ end }}
                {{- with int (default 0 $cluster.partitions) }} --partitions {{ . }}{{ end }}
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: backups
              mountPath: /backups
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-{{ $name }}-0
        - name: backups
          {{- toYaml .Values.backup.volume | nindent 10 }}
        - name: tmp
          emptyDir: {}
{{- end }}
