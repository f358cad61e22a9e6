replicaCount: 3
config: {}
sinkSecrets: {}
image:
  repository: covey
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []
nameOverride: ""
fullnameOverride: ""
commonLabels: {}
auth:
  anonymous: false
  username: covey
  password: ""
  users: {}
  existingSecret: ""
tls:
  existingSecret: ""
  only: false
  clientCertificates: none
  clientCaSecret: ""
clusterSecret:
  enabled: true
  existingSecret: ""
  formerSecret: ""
  required: ""
clusterTls:
  existingSecret: ""
management:
  usersSecret: ""
  operators: []
  tokensSecret: ""
websocket:
  enabled: false
service:
  type: ClusterIP
  annotations: {}
  ports:
    mqtt: 1883
    websocket: 8083
    mqtts: 8883
    wss: 8084
  nodePorts:
    mqtt: 0
    websocket: 0
    mqtts: 0
    wss: 0
  externalTrafficPolicy: Cluster
  loadBalancerClass: ""
  loadBalancerSourceRanges: []
ingress:
  enabled: false
  className: ""
  annotations: {}
  host: ""
  path: /mqtt
  tls: []
persistence:
  enabled: true
  storageClass: ""
  accessModes: [ReadWriteOnce]
  size: 8Gi
  annotations: {}
  retention:
    whenDeleted: Retain
    whenScaled: Retain
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi
javaOptions: ""
pdb:
  enabled: true
  maxUnavailable: 1
  minAvailable: ""
autoscaling:
  enabled: false
  minReplicas: 3
  maxReplicas: 9
  targetCPUUtilizationPercentage: 70
  targetMemoryUtilizationPercentage: 0
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 60
      policies: [{type: Pods, value: 1, periodSeconds: 120}]
    scaleDown:
      stabilizationWindowSeconds: 600
      policies: [{type: Pods, value: 1, periodSeconds: 300}]
networkPolicy:
  enabled: true
  clientsFrom: []
  managementFrom: []
serviceAccount:
  create: true
  name: ""
  annotations: {}
serviceMonitor:
  enabled: false
  namespace: ""
  labels: {}
  interval: 30s
  scrapeTimeout: 10s
  metricRelabelings: []
prometheusRule:
  enabled: false
  namespace: ""
  labels: {}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
podAntiAffinityPreset: soft
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
startupProbe:
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 150
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 3
  failureThreshold: 6
readinessProbe:
  periodSeconds: 3
  timeoutSeconds: 2
  failureThreshold: 2
minReadySeconds: 10
drain:
  enabled: true
  deadlineSeconds: 90
terminationGracePeriodSeconds: 150
