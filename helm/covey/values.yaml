# Values of the chart covey. Every value is described by the comment above it; README.md has them as a table.

# How many nodes. 1 is a node without a cluster; 2 do not survive the loss of one; 3 and more do.
replicaCount: 3

# The node's configuration file as a free map: every key of docs/configuration.md, except those that the chart sets itself
# (node.name; ports and certificates of the listeners tcp, websocket, tls and secure-websocket; management.host and port; cluster.enabled, host,
# port, event-bus-port, members, dns, secret and drain-on-stop; storage.directory; auth.allow-anonymous and auth.password-file). Example:
# {mqtt: {max-packet-size: 262144}}
config: {}

image:
  # Where the image is.
  repository: covey
  # Empty: the chart's appVersion.
  tag: ""
  # sha256:...; stronger than the tag.
  digest: ""
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
  # Names of secrets: [{name: ...}].
  pullSecrets: []

# Replaces the chart's name in the names of objects.
nameOverride: ""
# Replaces the whole name of objects.
fullnameOverride: ""
# Labels of all objects.
commonLabels: {}

auth:
  # Whether clients may connect without credentials.
  anonymous: false
  # The user that the chart makes.
  username: covey
  # Its password, at most 72 bytes. Empty: generated at the first installation and kept; NOTES tell how to read it.
  password: ""
  # More users, name: bcrypt hash ($2a$, $2b$ or $2y$, as `covey passwd` and `htpasswd -B` write it).
  users: {}
  # A secret of yours with a password file under the key `passwords`, instead of all this. Running nodes take its changes within
  # a minute or two. Needed where manifests are rendered without access to the cluster, as by Argo CD.
  existingSecret: ""

tls:
  # A secret with tls.crt and tls.key, as cert-manager writes them: opens a port for MQTT over TLS, and with websocket.enabled one for
  # WebSocket over TLS. New connections get a renewed certificate within a minute or two. Empty: no TLS.
  existingSecret: ""
  # Whether the ports without TLS are closed.
  only: false
  # Whether clients need a certificate, too: none, optional or required.
  clientCertificates: none
  # A secret whose ca.crt has the authorities of clients' certificates; empty: ca.crt of existingSecret.
  clientCaSecret: ""

clusterSecret:
  # Whether nodes join only if they know a secret.
  enabled: true
  # A secret of yours that has it under the key `secret`; empty: generated and kept over upgrades.
  existingSecret: ""
  # To change the secret: the secret object that has the one before under the key `secret`. Nodes accept that, too, until this is empty again.
  formerSecret: ""
  # true or false: whether nodes without it are refused. Empty: yes, but when running nodes get it one after the other, only from the next
  # upgrade on.
  required: ""

clusterTls:
  # A secret with tls.crt, tls.key and ca.crt, as cert-manager writes them: the event bus between nodes speaks TLS. Its authority should be the
  # cluster's own. Nodes read it at their start. Hazelcast's traffic has no TLS: see docs/membership.md.
  existingSecret: ""

management:
  # A secret with a password file under the key `users`: who may use the dashboard and the management API. Health and metrics need no credentials.
  # With this or tokensSecret, config.management.trust-local defaults to false.
  usersSecret: ""
  # Which of these users may also end sessions and drain nodes.
  operators: []
  # A secret with tokens under the key `tokens`, each in a line as `read TOKEN` or `operate TOKEN`.
  tokensSecret: ""

websocket:
  # Whether a listener for MQTT over WebSocket (path /mqtt) opens beside the one for TCP.
  enabled: false

service:
  # ClusterIP, NodePort or LoadBalancer: the service that clients connect to.
  type: ClusterIP
  # Such as a cloud's settings of its load balancer.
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
  # Cluster or Local; Local keeps clients' addresses. Only for NodePort and LoadBalancer.
  externalTrafficPolicy: Cluster
  # The class of a LoadBalancer; empty: the cluster's default.
  loadBalancerClass: ""
  # Address ranges that may connect to a LoadBalancer; empty: all.
  loadBalancerSourceRanges: []

ingress:
  # An ingress for MQTT over WebSocket; wants websocket.enabled.
  enabled: false
  # Empty: the cluster's default.
  className: ""
  # Such as time-outs: MQTT connections are silent for as long as their keep-alive.
  annotations: {}
  # Host name that clients use; empty: any.
  host: ""
  # Path of the listener.
  path: /mqtt
  # As in the ingress: [{secretName: ..., hosts: [...]}].
  tls: []

persistence:
  # Whether nodes keep their data on volumes that outlive pods. Without, the loss of more nodes than have copies loses sessions.
  enabled: true
  # Empty: the cluster's default.
  storageClass: ""
  # How volumes are mounted.
  accessModes: [ReadWriteOnce]
  # Size of each node's volume.
  size: 8Gi
  # Annotations of the volume claims.
  annotations: {}
  retention:
    # Retain or Delete the volumes when the release is uninstalled (from Kubernetes 1.27 on; before, they are kept).
    whenDeleted: Retain
    # Retain or Delete the volume of a node that scaling removed.
    whenScaled: Retain

# Processor and memory of a node. The heap is half of the memory limit. A limit for the processor is not advised: a node that is
# throttled for seconds loses its lease.
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

# More options for the Java virtual machine.
javaOptions: ""

pdb:
  # Whether voluntary disruptions, such as draining a machine, are limited.
  enabled: true
  # How many nodes may be away at a time: a number or a percentage. Not together with minAvailable.
  maxUnavailable: 1
  # How many nodes must be there; empty: maxUnavailable counts.
  minAvailable: ""

autoscaling:
  # Whether the number of nodes follows their load, instead of replicaCount.
  enabled: false
  # Fewest nodes.
  minReplicas: 3
  # Most nodes.
  maxReplicas: 9
  # Utilization of the requested processor time that is aimed at, in percent; 0: not looked at.
  targetCPUUtilizationPercentage: 70
  # The same for memory; 0: not looked at. The heap grows to its limit before it is cleaned, so this says little.
  targetMemoryUtilizationPercentage: 0
  # How fast it scales: by default one node at a time, since each move of data takes a while.
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 60
      policies: [{type: Pods, value: 1, periodSeconds: 120}]
    scaleDown:
      stabilizationWindowSeconds: 600
      policies: [{type: Pods, value: 1, periodSeconds: 300}]

networkPolicy:
  # Whether only those named below reach the ports. The cluster's ports are always for the nodes alone.
  enabled: true
  # Who reaches MQTT, as `from` of a NetworkPolicy; empty: everybody.
  clientsFrom: []
  # Who reaches management and metrics beside the pods of the release's namespace, such as Prometheus:
  # [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]. Health and metrics need no credentials.
  managementFrom: []

serviceAccount:
  # Whether the chart makes an account. It has no rights and no token is mounted: Covey does not talk to Kubernetes.
  create: true
  # Empty: the full name where it is made, else `default`.
  name: ""
  # Such as a cloud's identity.
  annotations: {}

serviceMonitor:
  # Whether the Prometheus operator is told to scrape the nodes.
  enabled: false
  # Where it is made; empty: the release's namespace.
  namespace: ""
  # Labels that the operator selects by.
  labels: {}
  # How often; empty: Prometheus' default.
  interval: 30s
  # How long a scrape may take.
  scrapeTimeout: 10s
  # As in the ServiceMonitor.
  metricRelabelings: []

prometheusRule:
  # Whether the Prometheus operator gets the alert rules of deploy/prometheus/rules, for the nodes of this release.
  enabled: false
  # Where they are made; empty: the release's namespace.
  namespace: ""
  # Labels that the operator selects by.
  labels: {}

# For the zones and machines of the nodes; the selector is added where it is missing.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
# soft: nodes on different machines where possible; hard: always; none: no rule. Only where affinity is empty.
podAntiAffinityPreset: soft
# Instead of the preset.
affinity: {}
# Machines that may be used.
nodeSelector: {}
# Taints that are tolerated.
tolerations: []
# Priority of the pods.
priorityClassName: ""

# Annotations of the pods.
podAnnotations: {}
# Labels of the pods.
podLabels: {}
# More environment variables: [{name: ..., value: ...}].
extraEnv: []
# More volumes of the pods.
extraVolumes: []
# Where the container mounts them.
extraVolumeMounts: []

# Security context of the pods; together with the next, Kubernetes' "restricted" standard.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# Security context of the containers.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# Alive is a node whose event loops answer. This gives the virtual machine and the disk the time to come up.
startupProbe:
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 150
# A node that does not answer for so long is killed. Waiting for other nodes is no reason: that only makes it not ready.
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 3
  failureThreshold: 6
# Ready is a node that has joined, holds its lease, has its share of the data, knows all routes and listens.
readinessProbe:
  periodSeconds: 3
  timeoutSeconds: 2
  failureThreshold: 2
# How long a node must be ready before a rolling update goes on with the next one (from Kubernetes 1.23 on).
minReadySeconds: 10
drain:
  # Whether a node is drained before its pod ends: its clients are sent away a few at a time, its data moves to the other nodes, and the
  # cluster counts without it. With replicaCount 1 there is nobody to take the data, and no drain.
  enabled: true
  # How long that may take, in seconds. Whatever is left then, the pod ends.
  deadlineSeconds: 90
# How long a pod may take to end before it is killed: the drain's time and 30 s more.
terminationGracePeriodSeconds: 150
