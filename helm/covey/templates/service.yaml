{{- include "covey.render" (list . "covey.services") }}

{{- define "covey.services" }}
{{- $service := .Values.service }}
{{- $management := .Values.management }}
{{- $external := ne $service.type "ClusterIP" }}
apiVersion: v1
kind: Service
metadata:
  annotations: {{ toJson $service.annotations }}
spec:
  type: {{ $service.type }}
  ipFamilyPolicy: {{ toJson $service.ipFamilyPolicy }}
  {{- if $external }}
  externalTrafficPolicy: {{ $service.externalTrafficPolicy }}
  {{- end }}
  {{- if eq $service.type "LoadBalancer" }}
  loadBalancerClass: {{ ternary $service.loadBalancerClass "" (ge .State.kubernetes 22) | toJson }}
  loadBalancerSourceRanges: {{ toJson $service.loadBalancerSourceRanges }}
  {{- end }}
  selector: {{ toJson .State.nodeLabels }}
  ports:
    {{- range .State.ports }}
    - name: {{ .name }}
      port: {{ get $service.ports .target | default .container }}
      targetPort: {{ include "covey.portReference" (list $ .) }}
      nodePort: {{ and $external (get $service.nodePorts .target) | default "null" }}
    {{- end }}
---
apiVersion: v1
kind: Service-headless
metadata: {labels: {app.kubernetes.io/component: headless}}
spec:
  clusterIP: None
  # Nodes must discover each other before they are ready, since readiness requires a quorum.
  publishNotReadyAddresses: true
  selector: {{ toJson .State.nodeLabels }}
  ports:
    - {name: tcp-hazelcast, port: 5701, targetPort: hazelcast}
    - {name: tcp-event-bus, port: 5702, targetPort: event-bus}
    - {name: http-management, port: 8080, targetPort: management}
{{- if or $management.service.enabled $management.ingress.enabled .Values.backup.enabled }}
---
apiVersion: v1
kind: Service-management
metadata:
  labels: {app.kubernetes.io/component: management}
  annotations: {{ toJson $management.service.annotations }}
spec:
  type: {{ $management.service.type }}
  selector: {{ toJson .State.nodeLabels }}
  ports: [{name: http-management, port: 8080, targetPort: management}]
{{- end }}
{{- range $suffix, $ingress := dict "" .Values.ingress "-management" $management.ingress }}
{{- if .enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress{{ $suffix }}
metadata:
  annotations: {{ toJson .annotations }}
spec:
  ingressClassName: {{ toJson .className }}
  tls: {{ toJson .tls }}
  rules:
    - http:
        paths:
          - path: {{ default "/" .path | quote }}
            pathType: Prefix
            backend: {service: {name: {{ $.State.name }}{{ $suffix }}, port: {name: http{{ default "-websocket" $suffix }}}}}
      host: {{ toJson .host }}
{{- end }}
{{- end }}
{{- end }}
