{{- include "covey.render" (list . "covey.configMap") }}

{{- define "covey.configMap" }}
apiVersion: v1
kind: ConfigMap
data:
  covey.yaml: {{ toJson .State.file }}
  encryption: {{ .State.encryption }}
  start.sh: {{ include "covey.startScript" . | toJson }}
  {{- if .State.hotReload }}
  pods.json: {{ toJson .State.pods | toJson }}
  {{- $own := print .State.pods.checksum ".yaml" }}
  {{ $own }}: {{ toJson .State.file }}
  # The pods that are yet to be replaced may not have received their last update.
  {{- $installed := print (dig "spec" "template" "metadata" "annotations" "checksum/config" "" .State.installed) ".yaml" }}
  {{- range $key, $file := omit .State.installedFiles $own }}
  {{- if and (regexMatch `^[0-9a-f]{64}\.yaml$` $key) (or (eq $key $installed) (not $.State.rolledOut)) }}
  {{ $key }}: {{ toJson $file }}
  {{- end }}
  {{- end }}
  {{- end }}
{{- include "covey.fileObjects" (list . "" "{}") }}
{{- end }}
