{{- include "covey.fillDefaults" . -}}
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
{{- $token := include "covey.clusterTokenName" . }}
{{- if or (include "covey.usesClusterToken" .) (eq .Values.clusterSecret.formerSecret $token) }}
---
# This account has no permissions. It exists so that Kubernetes generates the token below.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $token }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
# The shared secret with which nodes authenticate each other. Kubernetes fills it in once, so it is the same after each
# rendering.
{{- if eq (include "covey.clusterSecretRequired" .) "false" }}
# WARNING: nodes without the secret are still accepted. After this rollout, set clusterSecret.required=true.
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $token }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: {{ $token }}
type: kubernetes.io/service-account-token
{{- end }}
