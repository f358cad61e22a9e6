{{- include "covey.fillDefaults" . -}}
{{- if and .Values.scaleDownGuard.enabled (include "covey.clustered" .) }}
{{- $name := include "covey.fullname" . }}
{{- $policy := printf "%s.%s" $name .Release.Namespace }}
{{- $step := max 1 (int (dig "cluster" "backup-count" 1 (include "covey.config" . | fromYaml))) }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ $name | quote }}]
  validations:
    # Stopping all nodes is allowed. The scale subresource omits a count of 0.
    - expression: >-
        !has(object.spec.replicas) || object.spec.replicas == 0 || !has(oldObject.spec.replicas) ||
        oldObject.spec.replicas - object.spec.replicas <= {{ $step }}
      message: at most {{ $step }} of the nodes, the backup count, may leave at a time; scale down in steps and wait for each
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
{{- end }}
