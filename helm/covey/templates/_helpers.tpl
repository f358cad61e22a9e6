{{- define "covey.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 50 | trimSuffix "-" -}}
{{- end }}

{{/* The base name of all objects, with space for suffixes and for the labels that Kubernetes derives from it. */}}
{{- define "covey.fullname" -}}
{{- $chart := include "covey.name" . -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name $chart) (contains $chart .Release.Name) -}}
{{- default $name .Values.fullnameOverride | trunc 45 | trimSuffix "-" -}}
{{- end }}

{{- define "covey.selectorLabels" -}}
app.kubernetes.io/name: {{ include "covey.name" . | quote }}
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "covey.nodeLabels" -}}
{{ include "covey.selectorLabels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "covey.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{ include "covey.selectorLabels" . }}
app.kubernetes.io/version: {{ quote .Chart.AppVersion }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "covey.serviceAccountName" -}}
{{- .Values.serviceAccount.name | default (ternary (include "covey.fullname" .) "default" .Values.serviceAccount.create) -}}
{{- end }}

{{- define "covey.image" -}}
{{- include "covey.inRegistry" (list . .Values.image.repository) -}}
{{- /* A number in a values file is a float, which only JSON prints without an exponent. */ -}}
{{- with .Values.image.digest }}@{{ . }}{{ else }}:{{ default .Chart.AppVersion .Values.image.tag | toJson | trimAll "\"" }}{{ end -}}
{{- end }}

{{/* Applies global.imageRegistry. Takes (list $ IMAGE). As in Docker, a registry looks like a host name. */}}
{{- define "covey.inRegistry" -}}
{{- with (default dict (first .).Values.global).imageRegistry -}}
{{ trimSuffix "/" . }}/{{ regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" (last $) "" }}
{{- else }}{{ last . }}{{ end -}}
{{- end }}

{{/* Converts a Kubernetes quantity to a whole number. */}}
{{- define "covey.bytes" -}}
{{- $unit := regexFind "[kKMGTPE]i?$" (toString .) -}}
{{- $bytes := trimSuffix $unit (toString .) | float64 -}}
{{- range until (regexFind (print "^.*?" (trunc 1 $unit | upper)) "KMGTPE" | len) -}}
{{- $bytes = mulf $bytes (ternary 1024 1000 (hasSuffix "i" $unit)) -}}
{{- end -}}
{{- int64 $bytes -}}
{{- end }}
