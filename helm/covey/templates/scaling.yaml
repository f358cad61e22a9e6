{{- include "covey.render" (list . "covey.scaling") }}

{{- define "covey.scaling" }}
{{- if .Values.pdb.enabled }}
{{- $bound := ternary "maxUnavailable" "minAvailable" (eq (toString .Values.pdb.minAvailable) "") }}
apiVersion: policy/v1{{ if lt .State.kubernetes 21 }}beta1{{ end }}
kind: PodDisruptionBudget
spec:
  {{ $bound }}: {{ get .Values.pdb $bound }}
  selector: {matchLabels: {{ toJson .State.nodeLabels }}}
{{- end }}
{{- if .Values.autoscaling.enabled }}
---
apiVersion: autoscaling/v2{{ if lt .State.kubernetes 23 }}beta2{{ end }}
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: {{ .State.name }}}
  minReplicas: {{ .Values.autoscaling.minReplicas }}
  maxReplicas: {{ .Values.autoscaling.maxReplicas }}
  behavior: {{ toJson .Values.autoscaling.behavior }}
  metrics:
    {{- include "covey.scalingMetrics" .Values.autoscaling | nindent 4 }}
{{- end }}
{{- if and .Values.scaleDownGuard.enabled .State.clustered }}
{{- $policy := print .State.name "." .Release.Namespace }}
{{- $step := max 1 (int (dig "backup-count" 1 .State.config.cluster)) }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: {{ $policy }}}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ .State.name }}]
  validations:
    # Stopping all nodes is allowed. The scale subresource omits a count of 0.
    - expression: >-
        !has(object.spec.replicas) || object.spec.replicas == 0 || !has(oldObject.spec.replicas) ||
        oldObject.spec.replicas - object.spec.replicas <= {{ $step }}
      message: at most {{ $step }} of the nodes, the backup count, may leave at a time; scale down in steps and wait for each
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: {{ $policy }}}
spec: {policyName: {{ $policy }}, validationActions: [Deny]}
{{- end }}
{{- end }}

{{- define "covey.scalingMetrics" }}
{{- range $name, $target := dict "cpu" .targetCPUUtilizationPercentage "memory" .targetMemoryUtilizationPercentage }}
{{- if $target }}
- {type: Resource, resource: {name: {{ $name }}, target: {type: Utilization, averageUtilization: {{ $target }}}}}
{{- end }}
{{- end }}
{{- range $name, $target := dict "mqtt_connections" .targetConnections "mqtt_messages_per_second" .targetMessagesPerSecond }}
{{- if $target }}
- {type: Pods, pods: {metric: {name: {{ $name }}}, target: {type: AverageValue, averageValue: "{{ int $target }}"}}}
{{- end }}
{{- end }}
{{- end }}
