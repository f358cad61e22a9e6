{{- if not .Values.auth.existingSecret }}
{{- $name := include "covey.authSecretName" . }}
{{- $present := default dict (lookup "v1" "Secret" .Release.Namespace $name) }}
{{- $data := default dict $present.data }}
{{- $user := .Values.auth.username }}
{{- $kept := default "" $data.password | b64dec }}
{{- $password := default (default (randAlphaNum 24) $kept) .Values.auth.password }}
{{- /* bcrypt salts are random, so reuse the existing hash while user and password are unchanged. */}}
{{- $line := "" }}
{{- if and $kept (eq $password $kept) (eq (default "" $data.username | b64dec) $user) }}
{{- range (default "" $data.passwords | b64dec | splitList "\n") }}
{{- if hasPrefix (printf "%s:" $user) . }}{{ $line = . }}{{ end }}
{{- end }}
{{- end }}
{{- $lines := list (default (htpasswd $user $password) $line) }}
{{- range $other, $hash := .Values.auth.users }}
{{- $lines = append $lines (printf "%s:%s" $other $hash) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
  {{- if and .Values.persistence.enabled (eq .Values.persistence.retention.whenDeleted "Retain") }}
  annotations:
    # The sessions on the volumes outlive the release, so their clients' password must too.
    helm.sh/resource-policy: keep
  {{- end }}
type: Opaque
data:
  {{- if not (or .Values.auth.password (include "covey.seesCluster" .)) }}
  # WARNING: without cluster access, each rendering generates another password. Set auth.existingSecret.
  {{- end }}
  username: {{ $user | b64enc }}
  password: {{ $password | b64enc }}
  passwords: {{ printf "%s\n" (join "\n" $lines) | b64enc }}
{{- end }}
