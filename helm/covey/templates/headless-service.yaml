apiVersion: v1
kind: Service
metadata:
  name: {{ include "covey.headlessName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
    app.kubernetes.io/component: headless
spec:
  clusterIP: None
  # Nodes must discover each other before they are ready, since readiness requires a quorum.
  publishNotReadyAddresses: true
  selector:
    {{- include "covey.nodeLabels" . | nindent 4 }}
  ports:
    - name: tcp-hazelcast
      port: 5701
      targetPort: hazelcast
    - name: tcp-event-bus
      port: 5702
      targetPort: event-bus
    - name: http-management
      port: 8080
      targetPort: management
