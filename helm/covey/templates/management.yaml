{{- include "covey.fillDefaults" . -}}
{{- $service := .Values.management.service }}
{{- $ingress := .Values.management.ingress }}
{{- if or $service.enabled $ingress.enabled .Values.backup.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "covey.managementName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
    app.kubernetes.io/component: management
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  selector:
    {{- include "covey.nodeLabels" . | nindent 4 }}
  ports:
    - name: http-management
      port: 8080
      targetPort: management
{{- end }}
{{- if $ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "covey.managementName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  rules:
    - http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "covey.managementName" . }}
                port:
                  name: http-management
      {{- with $ingress.host }}
      host: {{ . | quote }}
      {{- end }}
  {{- with $ingress.tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
