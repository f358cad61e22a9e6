{{/*
Changes whenever the pods must restart, and so not with a reloadable setting. It covers the pod's specification too,
because a setting may need a variable or a volume that only new pods have.
*/}}
{{- define "covey.podChecksum" -}}
{{- $fixed := include "covey.config" . -}}
{{- if .Values.hotReload -}}
{{- $patterns := without (.Files.Lines "files/reloadable-keys.txt") "" | join "|" | replace "." "\\." | replace "*" "[^.]+" -}}
{{- $fixed = include "covey.fixedSettings" (dict "map" (fromYaml $fixed) "prefix" "" "reloadable" (printf "^(%s)$" $patterns)) -}}
{{- end -}}
{{- print $fixed (include "covey.podSpec" .) | sha256sum -}}
{{- end -}}

{{/* The keys and values that do not match a pattern. Takes (dict "map" MAP "prefix" "a." "reloadable" PATTERN). */}}
{{- define "covey.fixedSettings" -}}
{{- range $name, $value := .map -}}
{{- $key := print $.prefix $name -}}
{{- if and (kindIs "map" $value) $value -}}
{{- include "covey.fixedSettings" (dict "map" $value "prefix" (print $key ".") "reloadable" $.reloadable) -}}
{{- else if not (regexMatch $.reloadable $key) -}}
{{- printf "%s=%s\n" $key (toJson $value) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The ConfigMap's entries for the pods that are yet to be replaced, which may not have received them so far. */}}
{{- define "covey.filesOfOlderPods" -}}
{{- $own := printf "%s.yaml" (include "covey.podChecksum" .) -}}
{{- $installed := printf "%s.yaml" (dig "spec" "template" "metadata" "annotations" "checksum/config" "" (include "covey.installed" . | fromJson)) -}}
{{- $isRolledOut := include "covey.rolledOut" . -}}
{{- $kept := dict -}}
{{- range $key, $file := dig "data" dict (include "covey.lookup" (list . "v1" "ConfigMap" (include "covey.fullname" .)) | fromJson) -}}
{{- if and (regexMatch "^[0-9a-f]{64}\\.yaml$" $key) (ne $key $own) (or (eq $key $installed) (not $isRolledOut)) -}}
{{- $_ := set $kept $key $file -}}
{{- end -}}
{{- end -}}
{{- toJson $kept -}}
{{- end -}}
