{{- include "covey.fillDefaults" . -}}
{{- if include "covey.watchesReplicas" . }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "covey.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ include "covey.fullname" . | quote }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "covey.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "covey.fullname" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "covey.serviceAccountName" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
