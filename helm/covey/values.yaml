# Default values of the covey chart. The table in README.md is generated from these comments.

# For a parent chart's dependency condition, such as `condition: covey.enabled`. This chart does not read it.
enabled: true

# The number of nodes. 1 runs a standalone node. High availability needs at least 3; 2 cannot survive a node failure.
# 0 stops the nodes and keeps their data; the previous number resumes them.
replicaCount: 3
# Whether the nodes read the replica count and their zone from the Kubernetes API, which creates a Role. Then only pods that are
# scaled away drain, and one that is down is removed from the cluster. Otherwise, and without persistence, every stop drains.
replicaWatch: true

# The node's configuration file, with the keys in docs/reference/configuration.md. The chart rejects those that it manages, such
# as addresses, ports and members, and names the value to use instead. Example: {mqtt: {max-packet-size: 262144}}
config: {}
# Whether running pods apply changes of reloadable keys. Otherwise, or if image.tag is an older version, they restart.
hotReload: true
# Whether a hook runs `covey check` before an upgrade or an Argo CD sync, and aborts it if the configuration is invalid
# or does not fit the running pods. With replicaWatch, a temporary Role lets it list pods and volume claims. Also guards rollbacks.
checkBeforeUpgrade: true
# The credentials and certificates of the sinks in config.sinks, from existing Secrets, by sink and configuration key.
# Example: {archive: {password: {name: postgres-app, key: password}}}
sinkSecrets: {}
# The credentials and certificates of the sources in config.sources, in the same form as sinkSecrets.
sourceSecrets: {}
# Files in /etc/covey/chart/secrets that change without a restart: their contents by name, or a Secret that has them.
secretFiles: {values: {}, existingSecret: ""}
# Files in /etc/covey/chart/files that change without a restart: text or Base64 by name (215 KiB compressed), or a ConfigMap (1 MiB).
files: {text: {}, base64: {}, existingConfigMap: ""}

image:
  # The image repository. global.imageRegistry, if set, replaces its registry.
  repository: covey
  # The image tag. Defaults to the chart's appVersion. Quote a tag such as "1.10", which YAML reads as the number 1.1.
  tag: ""
  # The image digest (sha256:...). Overrides the tag.
  digest: ""
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
  # Image pull secrets: [{name: ...}]. Those in global.imagePullSecrets are added.
  pullSecrets: []

# Overrides the chart name in object names.
nameOverride: ""
# Overrides the full object name.
fullnameOverride: ""
# Labels added to all objects.
commonLabels: {}

auth:
  # Whether clients may connect without credentials.
  anonymous: false
  # The MQTT user that the chart creates.
  username: covey
  # That user's password, at most 72 bytes. If empty, it is generated and kept as long as the volumes; see Helm's notes.
  password: ""
  # Additional users, as name: bcrypt hash ($2a$, $2b$ or $2y$, as written by `covey passwd` or `htpasswd -B`).
  users: {}
  # An existing Secret with a password file under the key `passwords`, used instead of the users above. Running nodes
  # reload it within a minute or two. Required when rendering without cluster access, as in Argo CD.
  existingSecret: ""

tls:
  # A Secret with tls.crt and tls.key, as written by cert-manager. Enables MQTT over TLS and, with websocket.enabled,
  # secure WebSocket. A renewed certificate is reloaded within a minute or two. Empty disables TLS.
  existingSecret: ""
  # Whether to close the plaintext ports.
  only: false
  # Client certificates (mutual TLS): none, optional or required.
  clientCertificates: none
  # A Secret whose ca.crt has the CAs for client certificates. Defaults to the ca.crt of existingSecret.
  clientCaSecret: ""

clusterSecret:
  # Whether nodes authenticate each other with a shared secret.
  enabled: true
  # An existing Secret with the shared secret under the key `secret`. If empty, one is generated and then kept.
  existingSecret: ""
  # For secret rotation: the Secret with the previous value under the key `secret`. Nodes then accept both values.
  formerSecret: ""
  # Whether nodes without the secret are refused: true or false. Empty means true, unless running nodes may lack it.
  required: ""

# Encryption of all traffic between nodes: disabled, permissive or required. Empty means required, but permissive
# for the upgrade that turns encryption on, and while clusterSecret.required is false.
clusterEncryption: ""

# The newest format version that the cluster may write. Set 15 in the upgrade from Covey 0.6 to keep a
# rollback possible, and auto afterwards. A version that was raised cannot be lowered (docs/guides/operate/upgrading.md).
formatVersion: auto

# auto: after scaling or a restart, the cluster closes connections until the pods have equal numbers of clients.
# manual: only `covey rebalance` does. Use auto with autoscaling, or a new pod gets only new connections.
rebalance: manual

zone:
  # Whether the replicas of a partition are in different zones. cluster.zone is the label below, or the machine's name.
  enabled: true
  # The label with the zone. Pods get this one from Kubernetes, which needs replicaWatch before version 1.35.
  label: topology.kubernetes.io/zone
  # For other cases: whether Helm lists the Nodes for the label at each install and upgrade, which needs permission.
  lookupNodes: false

clusterTls:
  # A Secret with tls.crt, tls.key and ca.crt, as written by cert-manager, for TLS on the event bus; use a dedicated CA.
  # Renewals are reloaded. clusterEncryption covers both cluster ports and needs no certificates.
  existingSecret: ""

management:
  # A Secret with a password file under the key `users`, for the dashboard and the REST API. Health and metrics need no
  # credentials. Without users, `covey dashboard` in a pod prints a sign-in link.
  usersSecret: ""
  # The users with the operate role, who can make changes such as deleting sessions and draining nodes.
  operators: []
  # A Secret with API tokens under the key `tokens`, one per line as `read TOKEN` or `operate TOKEN`.
  tokensSecret: ""
  # Single sign-on: issuer, audience, roleClaim, operate, read, support, monitor, clientId and more; see docs/guides/secure/single-sign-on.md.
  oidc: {}
  service:
    # Whether to create a Service for the dashboard and the REST API. The Ingress and backups imply it.
    enabled: false
    # ClusterIP, NodePort or LoadBalancer. The last two require usersSecret, tokensSecret or oidc.
    type: ClusterIP
    # Annotations of that Service.
    annotations: {}
  ingress:
    # Whether to create an Ingress for the dashboard and the REST API. Requires usersSecret, tokensSecret or oidc.
    enabled: false
    # The Ingress class. Empty uses the cluster's default.
    className: ""
    # Annotations of that Ingress.
    annotations: {}
    # The dashboard's host name. Empty matches any host.
    host: ""
    # The Ingress TLS configuration: [{secretName: ..., hosts: [...]}].
    tls: []

backup:
  # Whether a CronJob writes backup files to the volume or the bucket below.
  enabled: false
  # The schedule, in the time zone of the Kubernetes control plane.
  schedule: "0 2 * * *"
  # How many backup files of this cluster to keep.
  keep: 7
  # The age of the last backup at which CoveyBackupOverdue fires. Raise it for a schedule that is not daily.
  maxAge: 30h
  # The volume for backup files, as in a pod: {persistentVolumeClaim: {claimName: ...}}, {nfs: ...} or {csi: ...}.
  volume: {}
  # S3-compatible storage instead of the volume, which then only stages uploads and is optional. path: BUCKET/PREFIX.
  # existingSecret has AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and any variables of rclone, such as RCLONE_S3_PROVIDER;
  # empty uses workload identity, for which a restore needs an existing ServiceAccount. endpoint (a URL) and region
  # override the Secret's; without an endpoint, the provider is AWS. encrypt needs RCLONE_CRYPT_PASSWORD in the Secret.
  s3: {path: "", endpoint: "", region: "", existingSecret: "", encrypt: true, image: "rclone/rclone:1.73.3"}
  # A Secret whose key `credentials` has an operate token or USER:PASSWORD. If empty, a token is generated, which needs
  # cluster access and an empty management.tokensSecret.
  credentialsSecret: ""
  # CPU and memory of a backup. It holds one partition in memory at a time, without its queues on disk.
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}
  # The backup file that `helm install` restores: its name, or latest. An upgrade ignores it, unless the restore has failed.
  restore: ""
  # Whether this release is a restore drill: no sinks, sources, bridges, backups, monitoring or external addresses.
  drill: false
  # Whether an upgrade with drill=false may turn a stopped drill into production.
  promote: false

websocket:
  # Whether to enable a listener for MQTT over WebSocket (path /mqtt).
  enabled: false

service:
  # The type of the client Service: ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  # PreferDualStack or RequireDualStack for an IPv4 and an IPv6 address. Empty uses the cluster's primary family.
  ipFamilyPolicy: ""
  # Service annotations, such as cloud load balancer settings.
  annotations: {}
  ports:
    # MQTT over TCP.
    mqtt: 1883
    # MQTT over WebSocket.
    websocket: 8083
    # MQTT over TLS.
    mqtts: 8883
    # MQTT over WebSocket over TLS.
    wss: 8084
  nodePorts:
    # NodePort of MQTT over TCP; 0: chosen by Kubernetes.
    mqtt: 0
    # NodePort of MQTT over WebSocket; 0: chosen by Kubernetes.
    websocket: 0
    # NodePort of MQTT over TLS; 0: chosen by Kubernetes.
    mqtts: 0
    # NodePort of MQTT over WebSocket over TLS; 0: chosen by Kubernetes.
    wss: 0
  # Cluster or Local. Local preserves client addresses. Applies only to NodePort and LoadBalancer.
  externalTrafficPolicy: Cluster
  # The load balancer class. Empty uses the cluster's default.
  loadBalancerClass: ""
  # The CIDR ranges that may connect to a LoadBalancer. Empty allows all.
  loadBalancerSourceRanges: []

ingress:
  # Whether to create an Ingress for MQTT over WebSocket. Requires websocket.enabled.
  enabled: false
  # The Ingress class. Empty uses the cluster's default.
  className: ""
  # Ingress annotations, such as timeouts. An MQTT connection can be idle for its whole Keep Alive interval.
  annotations: {}
  # The host name that clients use. Empty matches any host.
  host: ""
  # The path of the WebSocket listener.
  path: /mqtt
  # The Ingress TLS configuration: [{secretName: ..., hosts: [...]}].
  tls: []

persistence:
  # Whether nodes store their data on persistent volumes. Otherwise a partition is lost if all its replicas fail together.
  enabled: true
  # The storage class. Empty uses the cluster's default.
  storageClass: ""
  # The access modes of the volumes.
  accessModes: [ReadWriteOnce]
  # Size of each node's volume. Queued messages may use half of it. To grow it, see docs/guides/operate/kubernetes-scaling.md.
  size: 8Gi
  # Annotations of the volume claims.
  annotations: {}
  retention:
    # Retain or Delete the volumes when the release is uninstalled. Kubernetes before 1.27 always retains them.
    whenDeleted: Retain
    # Retain or Delete the volume of a node that is removed by a scale-down.
    whenScaled: Retain

# CPU and memory of a node; the heap is half the memory limit. Avoid a CPU limit: throttling can cost a node its lease.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# Additional JVM options.
javaOptions: ""

pdb:
  # Whether to create a PodDisruptionBudget.
  enabled: true
  # The number or percentage of nodes that may be unavailable. Cannot be combined with minAvailable.
  maxUnavailable: 1
  # The number of nodes that must be available. If empty, maxUnavailable applies.
  minAvailable: ""

autoscaling:
  # Whether a HorizontalPodAutoscaler sets the number of nodes, instead of replicaCount.
  enabled: false
  # The minimum number of nodes.
  minReplicas: 3
  # The maximum number of nodes.
  maxReplicas: 9
  # The target CPU utilization, in percent of the request. 0 disables it.
  targetCPUUtilizationPercentage: 70
  # The target memory utilization, in percent of the request. 0 disables it. A poor signal: the heap grows to its limit.
  targetMemoryUtilizationPercentage: 0
  # The target number of clients per pod. 0 disables it. Needs the custom metric mqtt_connections (docs/guides/operate/kubernetes-scaling.md).
  targetConnections: 0
  # The target of received plus sent messages per second and pod, or 0. Needs the custom metric mqtt_messages_per_second.
  targetMessagesPerSecond: 0
  # The scaling behavior. The default is one node at a time, since each step migrates data.
  behavior:
    scaleUp: {stabilizationWindowSeconds: 60, policies: [{type: Pods, value: 1, periodSeconds: 120}]}
    scaleDown: {stabilizationWindowSeconds: 600, policies: [{type: Pods, value: 1, periodSeconds: 300}]}

scaleDownGuard:
  # Whether the API server rejects the removal of more than cluster.backup-count nodes at a time, also by kubectl or
  # Argo CD. Creates a cluster-scoped ValidatingAdmissionPolicy, and needs Kubernetes 1.30.
  enabled: false

networkPolicy:
  # Whether to create a NetworkPolicy with the rules below. It opens the cluster ports only to Covey nodes.
  enabled: true
  # The sources that may reach the MQTT ports, in NetworkPolicy `from` syntax. Empty allows all.
  clientsFrom: []
  # The sources outside the release's namespace that may reach the management port, such as Prometheus:
  # [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]. Metrics need no credentials.
  managementFrom: []
  # For default-deny namespaces: lets all pods reach DNS, the nodes, and ports 443 and 6443 of the peers in apiServer
  # (empty: any address). Add egress rules for sinks, sources, bridges, authentication and S3.
  egress: {enabled: false, apiServer: [], rules: []}

serviceAccount:
  # Whether to create a ServiceAccount. Its only permissions are those of replicaWatch.
  create: true
  # The ServiceAccount name. Defaults to the full name if the chart creates the account, otherwise to `default`.
  name: ""
  # ServiceAccount annotations, such as a cloud workload identity.
  annotations: {}

serviceMonitor:
  # Whether to create a ServiceMonitor for the Prometheus Operator.
  enabled: false
  # The ServiceMonitor's namespace. Defaults to the release's namespace.
  namespace: ""
  # Labels by which the Prometheus Operator selects the object.
  labels: {}
  # The scrape interval. Empty uses Prometheus's default.
  interval: 30s
  # The scrape timeout.
  scrapeTimeout: 10s
  # The ServiceMonitor's metric relabeling rules.
  metricRelabelings: []

prometheusRule:
  # Whether to create a PrometheusRule with the alerts in files/rules, scoped to this release.
  enabled: false
  # The PrometheusRule's namespace. Defaults to the release's namespace.
  namespace: ""
  # Labels by which the Prometheus Operator selects the object.
  labels: {}
  # Labels added to every alert, such as {team: iot}.
  alertLabels: {}
  # Other names for the severities page and warning, such as {page: critical}.
  severities: {}
  # The alerts to leave out, such as [CoveySlowReaders].
  disabled: []

grafanaDashboard:
  # Whether to create a ConfigMap with the Grafana dashboard, scoped to this release.
  enabled: false
  # The ConfigMap's namespace. Defaults to the release's namespace.
  namespace: ""
  # Labels by which Grafana's sidecar selects the ConfigMap.
  labels: {grafana_dashboard: "1"}
  # Annotations of the ConfigMap, such as the Grafana folder.
  annotations: {}

# Spreads the pods across zones and machines. A missing label selector is filled in.
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
  - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}
# Pod anti-affinity: soft prefers separate machines, hard requires them, none adds no rule. Ignored if affinity is set.
podAntiAffinityPreset: soft
# Custom affinity rules, which replace the anti-affinity preset.
affinity: {}
# The node selector of the pods.
nodeSelector: {}
# The tolerations of the pods.
tolerations: []
# The priority class of the pods.
priorityClassName: ""

# Annotations of the pods.
podAnnotations: {}
# Labels of the pods.
podLabels: {}
# Additional environment variables: [{name: ..., value: ...}].
extraEnv: []
# Additional pod volumes.
extraVolumes: []
# Additional volume mounts of the container.
extraVolumeMounts: []
# Additional sources of environment variables: [{secretRef: {name: ...}}].
envFrom: []
# Init containers of the pods. Those without a securityContext get the one below.
initContainers: []
# Additional containers of the pods, likewise.
sidecars: []
# Additional objects to deploy, as maps or strings. They are rendered as templates.
extraDeploy: []
# Fields to merge into the chart's objects, by kind and name suffix; see "Set any field" in README.md.
merge: {}

# The pod security context. With the container security context, it meets the "restricted" Pod Security Standard. On
# OpenShift, the ids that have this default are left out, so that the namespace assigns them.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
# Security context of the containers.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# The startup probe checks that the event loops respond. It allows time for JVM startup and recovery from disk.
startupProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
# The liveness probe restarts a node whose event loops stall. A node that waits for other nodes is live but not ready.
livenessProbe: {periodSeconds: 10, timeoutSeconds: 3, failureThreshold: 6}
# The readiness probe passes when the node has joined, holds its lease, has its partitions and all routes, and listens.
readinessProbe: {periodSeconds: 3, timeoutSeconds: 2, failureThreshold: 2}
# How long a node must be ready before a rolling update continues with the next one. Needs Kubernetes 1.23.
minReadySeconds: 10
drain:
  # Whether a terminating pod waits until the cluster can spare it, and drains if it is scaled away.
  enabled: true
  # How long a restarting pod waits for other nodes, unless they need it for a quorum. Without replicaWatch, also the
  # limit of a drain (16 s per GiB).
  deadlineSeconds: 90
# The time until a terminating pod is killed, which limits a stop or scale-down. At least drain.deadlineSeconds plus 30.
terminationGracePeriodSeconds: 3600
