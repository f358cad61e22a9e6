enabled: true
replicaCount: 3
replicaWatch: true
config: {}
hotReload: true
checkBeforeUpgrade: true
sinkSecrets: {}
sourceSecrets: {}
secretFiles: {values: {}, existingSecret: ""}
files: {text: {}, base64: {}, existingConfigMap: ""}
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
clusterEncryption: ""
formatVersion: auto
rebalance: manual
zone:
  enabled: true
  label: topology.kubernetes.io/zone
  lookupNodes: false
clusterTls:
  existingSecret: ""
management:
  usersSecret: ""
  operators: []
  tokensSecret: ""
  oidc: {}
  service:
    enabled: false
    type: ClusterIP
    annotations: {}
  ingress:
    enabled: false
    className: ""
    annotations: {}
    host: ""
    tls: []
backup:
  enabled: false
  schedule: "0 2 * * *"
  keep: 7
  maxAge: 30h
  volume: {}
  s3: {path: "", endpoint: "", region: "", existingSecret: "", encrypt: true, image: "rclone/rclone:1.73.3"}
  credentialsSecret: ""
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}
  restore: ""
  drill: false
  promote: false
websocket:
  enabled: false
service:
  type: ClusterIP
  ipFamilyPolicy: ""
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
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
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
  targetConnections: 0
  targetMessagesPerSecond: 0
  behavior:
    scaleUp: {stabilizationWindowSeconds: 60, policies: [{type: Pods, value: 1, periodSeconds: 120}]}
    scaleDown: {stabilizationWindowSeconds: 600, policies: [{type: Pods, value: 1, periodSeconds: 300}]}
scaleDownGuard:
  enabled: false
networkPolicy:
  enabled: true
  clientsFrom: []
  managementFrom: []
  egress: {enabled: false, apiServer: [], rules: []}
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
  alertLabels: {}
  severities: {}
  disabled: []
grafanaDashboard:
  enabled: false
  namespace: ""
  labels: {grafana_dashboard: "1"}
  annotations: {}
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
  - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}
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
envFrom: []
initContainers: []
sidecars: []
extraDeploy: []
merge: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
startupProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
livenessProbe: {periodSeconds: 10, timeoutSeconds: 3, failureThreshold: 6}
readinessProbe: {periodSeconds: 3, timeoutSeconds: 2, failureThreshold: 2}
minReadySeconds: 10
drain:
  enabled: true
  deadlineSeconds: 90
terminationGracePeriodSeconds: 3600
