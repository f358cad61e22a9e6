{{- include "covey.fillDefaults" . -}}
{{- $kube := .Capabilities.KubeVersion.Version }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "covey.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
  annotations:
    {{- /* The next upgrade reads this; see covey.replicas. */}}
    covey/replica-count: {{ include "covey.replicaCountMark" . | quote }}
    {{- if include "covey.isStopped" . }}
    covey/stopped-at: {{ include "covey.sizeBeforeStop" . | quote }}
    {{- end }}
spec:
  serviceName: {{ include "covey.headlessName" . }}
  {{- with include "covey.replicas" . }}
  replicas: {{ . }}
  {{- end }}
  # Start all pods in parallel, since the cluster forms or recovers only when its nodes run together. Updates still
  # replace one pod at a time and wait for readiness.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # Set explicitly although it is the default. Otherwise a pod deleted during an update is recreated with the old
    # revision.
    rollingUpdate:
      partition: 0
  {{- if semverCompare ">=1.23-0" $kube }}
  minReadySeconds: {{ .Values.minReadySeconds }}
  {{- end }}
  {{- if and .Values.persistence.enabled (semverCompare ">=1.27-0" $kube) }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ .Values.persistence.retention.whenDeleted }}
    whenScaled: {{ .Values.persistence.retention.whenScaled }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "covey.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      # Omits the chart version, so that a chart-only change does not restart the nodes.
      labels:
        {{- include "covey.nodeLabels" . | nindent 8 }}
        {{- with mustMerge (dict) .Values.podLabels .Values.commonLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ include "covey.podChecksum" . | quote }}
        {{- /* Otherwise the cluster autoscaler would not remove a machine with these volumes. */}}
        {{- $evictable := dict "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" "tmp,pod-config" }}
        {{- $default := dict "kubectl.kubernetes.io/default-container" "covey" }}
        {{- with mustMerge (dict) .Values.podAnnotations $default (ternary $evictable (dict) .Values.persistence.enabled) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "covey.podSpec" . | nindent 6 }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    {{- /* The API server adds apiVersion and kind. Without them here, Argo CD's server-side apply is never in sync. */}}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- include "covey.selectorLabels" . | nindent 10 }}
        {{- with .Values.persistence.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes:
          {{- toYaml .Values.persistence.accessModes | nindent 10 }}
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  {{- end }}
