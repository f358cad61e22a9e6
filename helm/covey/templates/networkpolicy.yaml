{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "covey.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "covey.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Clients.
    - ports:
        {{- range include "covey.clientPorts" . | fromYamlArray }}
        - port: {{ .target }}
          protocol: TCP
        {{- end }}
      {{- with .Values.networkPolicy.clientsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    # Cluster traffic.
    - ports:
        - port: hazelcast
          protocol: TCP
        - port: event-bus
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              {{- include "covey.nodeLabels" . | nindent 14 }}
    # Management and metrics.
    - ports:
        - port: management
          protocol: TCP
      from:
        - podSelector: {}
        {{- with .Values.networkPolicy.managementFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
