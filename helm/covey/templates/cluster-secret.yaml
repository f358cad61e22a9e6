{{- $name := include "covey.generatedClusterSecretName" . }}
{{- $present := lookup "v1" "Secret" .Release.Namespace $name | default dict }}
{{- /* Keep rendering the generated Secret during a rotation, or Helm would delete it. */}}
{{- if or (eq (include "covey.clusterSecretName" .) $name) (and $present (eq .Values.clusterSecret.formerSecret $name)) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
type: Opaque
data:
  # The shared secret with which nodes authenticate each other.
  secret: {{ dig "data" "secret" (randAlphaNum 48 | b64enc) $present }}
{{- end }}
