{{- include "covey.render" (list . "covey.secrets") }}

{{- define "covey.secrets" }}
{{- $auth := .Values.auth }}
{{- if not $auth.existingSecret }}
{{- $data := lookup "v1" "Secret" .Release.Namespace (print .State.name "-auth") | dig "data" dict }}
{{- $kept := get $data "password" | b64dec }}
{{- $password := or $auth.password $kept (randAlphaNum 24) }}
{{- /* bcrypt salts are random, so reuse the existing hash while user and password are unchanged. */}}
{{- $lines := get $data "passwords" | b64dec | regexFind (printf "(?m)^%s:.*" (regexQuoteMeta $auth.username)) }}
{{- if not (and $lines (eq $password $kept) (eq (get $data "username" | b64dec) $auth.username)) }}
{{- $lines = htpasswd $auth.username $password }}
{{- end }}
{{- range $user, $hash := $auth.users }}{{ $lines = print $lines "\n" $user ":" $hash }}{{ end }}
{{- if not (or $auth.password .State.seesCluster) }}
# WARNING: without cluster access, each rendering generates another password. Set auth.existingSecret.
{{- end }}
apiVersion: v1
kind: Secret-auth
{{- if and .Values.persistence.enabled (eq .Values.persistence.retention.whenDeleted "Retain") }}
# The sessions on the volumes outlive the release, so their clients' password must too.
metadata: {annotations: {helm.sh/resource-policy: keep}}
{{- end }}
type: Opaque
data:
  username: {{ b64enc $auth.username | quote }}
  password: {{ b64enc $password | quote }}
  passwords: {{ print $lines "\n" | b64enc }}
{{- end }}
---
{{- $name := print .State.name "-cluster" }}
{{- $former := .Values.clusterSecret.formerSecret }}
{{- $present := lookup "v1" "Secret" .Release.Namespace $name }}
{{- if or (eq .State.secret.name $name) (and $present (eq $former $name)) }}
apiVersion: v1
kind: Secret-cluster
type: Opaque
data: {secret: {{ dig "data" "secret" (randAlphaNum 48 | b64enc) $present }}}
{{- end }}
{{- if or .State.secret.isToken (eq $former (print $name "-token")) }}
---
# This account has no permissions. It exists so that Kubernetes generates the cluster secret below, once.
apiVersion: v1
kind: ServiceAccount-cluster-token
automountServiceAccountToken: false
---
{{- if not .State.secret.isRequired }}
# WARNING: nodes without the secret are still accepted. After this rollout, remove clusterSecret.required=false.
{{- end }}
apiVersion: v1
kind: Secret-cluster-token
metadata: {annotations: {kubernetes.io/service-account.name: {{ $name }}-token}}
type: kubernetes.io/service-account-token
{{- end }}
{{- end }}
