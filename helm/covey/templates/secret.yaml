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
type: Opaque
data:
  username: {{ $user | b64enc }}
  password: {{ $password | b64enc }}
  passwords: {{ printf "%s\n" (join "\n" $lines) | b64enc }}
{{- end }}
