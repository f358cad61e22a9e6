{{- $external := ne .Values.service.type "ClusterIP" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "covey.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  {{- if $external }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy }}
  {{- end }}
  {{- if eq .Values.service.type "LoadBalancer" }}
  {{- if and .Values.service.loadBalancerClass (semverCompare ">=1.22-0" .Capabilities.KubeVersion.Version) }}
  loadBalancerClass: {{ .Values.service.loadBalancerClass }}
  {{- end }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "covey.nodeLabels" . | nindent 4 }}
  ports:
    {{- range include "covey.clientPorts" . | fromYamlArray }}
    - name: {{ .name }}
      port: {{ get $.Values.service.ports .value | default .container }}
      targetPort: {{ .target }}
      {{- $nodePort := get $.Values.service.nodePorts .value }}
      {{- if and $external $nodePort }}
      nodePort: {{ $nodePort }}
      {{- end }}
    {{- end }}
