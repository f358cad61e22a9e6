{{- include "covey.render" (list . "covey.statefulSet") }}

{{- define "covey.statefulSet" }}
{{- $volumes := .Values.persistence }}
{{- $annotations := dict "checksum/config" .State.pods.checksum "kubectl.kubernetes.io/default-container" "covey" }}
{{- if $volumes.enabled }}
{{- $_ := set $annotations "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" "tmp,pod-config" }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    covey/replica-count: {{ quote .State.replicaMark }}
    {{- if and .State.seesCluster (not .State.hasOlderImage) }}
    {{- /* Without it, a return to the chart of Covey 0.6 under Flux would set formatVersion=14. */}}
    covey/rollback-check: present
    {{- end }}
    {{- if .State.stopped }}
    covey/stopped-at: {{ quote .State.sizeBeforeStop }}
    {{- end }}
spec:
  serviceName: {{ .State.name }}-headless
  replicas: {{ toJson .State.replicas }}
  # The cluster forms only when its nodes run together. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  # Without the partition, a pod that is deleted during an update is recreated with the old revision.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- if ge .State.kubernetes 23 }}
  minReadySeconds: {{ .Values.minReadySeconds }}
  {{- end }}
  selector: {matchLabels: {{ toJson .State.nodeLabels }}}
  template:
    metadata:
      # Omits the chart version, so that a chart-only change does not restart the nodes.
      labels: {{ merge (dict) .State.nodeLabels .Values.podLabels .Values.commonLabels | toJson }}
      annotations: {{ merge (dict) .Values.podAnnotations $annotations | toJson }}
    spec:
      {{- include "covey.podSpec" . | nindent 6 }}
  {{- if $volumes.enabled }}
  {{- if ge .State.kubernetes 27 }}
  persistentVolumeClaimRetentionPolicy: {{ toJson $volumes.retention }}
  {{- end }}
  volumeClaimTemplates:
    # Without apiVersion and kind, Argo CD's server-side apply is never in sync.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels: {{ omit .State.nodeLabels "app.kubernetes.io/component" | toJson }}
        annotations: {{ toJson $volumes.annotations }}
      {{- include "covey.claimSpec" $volumes | nindent 6 }}
  {{- end }}
{{- end }}

{{- define "covey.claimSpec" }}
spec:
  accessModes: {{ toJson .accessModes }}
  storageClassName: {{ toJson .storageClass }}
  resources: {requests: {storage: {{ quote .size }}}}
{{- end }}
