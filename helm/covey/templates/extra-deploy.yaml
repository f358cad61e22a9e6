{{- $_ := include "covey.init" . }}
{{- range .Values.extraDeploy }}
---
{{ tpl (ternary (toString .) (toYaml .) (kindIs "string" .)) $ }}
{{- end }}
