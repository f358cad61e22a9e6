package io.covey.helm;

import java.util.LinkedHashMap;
import java.util.Map;

/** Values as operators set them, by what they are for. */
final class ValueSets {
    private static final Map<String, String> ALL = new LinkedHashMap<>();

    static {
        ALL.put("defaults", "{}");
        ALL.put("one node", "replicaCount: 1\npersistence: {enabled: false}\n");
        ALL.put("autoscaling", """
                autoscaling: {enabled: true, minReplicas: 3, maxReplicas: 7, targetMemoryUtilizationPercentage: 80, targetConnections: 20000}
                rebalance: auto
                pdb: {minAvailable: 2}
                """);
        ALL.put("monitoring", """
                serviceMonitor:
                  enabled: true
                  namespace: monitoring
                  labels: {release: prometheus}
                  metricRelabelings: [{action: labeldrop, regex: pod}]
                grafanaDashboard: {enabled: true, namespace: monitoring, annotations: {grafana_folder: MQTT}}
                prometheusRule: {enabled: true, namespace: monitoring, labels: {release: prometheus}}
                networkPolicy:
                  managementFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
                """);
        ALL.put("production", Chart.text("values-production.yaml"));
        ALL.put("sinks", """
                config:
                  sinks:
                    hot-pumps:
                      type: http
                      sql: SELECT payload.temp AS temp FROM "plant/+/state" WHERE temp > 80
                      url: https://alerts.example/hook/${clientid}
                  sources:
                    commands:
                      servers: kafka:9092
                      topics: commands
                      topic: devices/${key}/commands
                      user-name: covey
                sourceSecrets:
                  commands:
                    password: {name: kafka, key: password}
                sinkSecrets:
                  hot-pumps:
                    authorization: {name: hook, key: token}
                    ca-file: {name: hook, key: ca.crt}
                """);
        ALL.put("everything", """
                replicaCount: 5
                config:
                  cluster: {name: fleet, backup-count: 2, minimum-members: 3}
                  mqtt:
                    max-packet-size: 16777216
                    queue: {messages: 1000000, overflow: drop-oldest}
                    memory-limit: 1125899906842624
                    response-information: "replies/on"
                  storage: {durability: fsync}
                image:
                  repository: example.com/covey
                  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
                  pullSecrets: [{name: pull}]
                commonLabels: {team: "1234"}
                auth:
                  anonymous: true
                  username: "fleet owner"
                  password: "p\\"a$s'w: {o}rd"
                  users: {meter: "$2b$10$abcdefghijklmnopqrstuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuu"}
                websocket: {enabled: true}
                service:
                  type: LoadBalancer
                  annotations: {example.com/balancer: "yes"}
                  ports: {mqtt: 11883, websocket: 443}
                  nodePorts: {mqtt: 31883, websocket: 0}
                  externalTrafficPolicy: Local
                  loadBalancerClass: example.com/balancer
                  loadBalancerSourceRanges: [10.0.0.0/8]
                ingress:
                  enabled: true
                  className: nginx
                  annotations: {nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"}
                  host: mqtt.example.com
                  tls: [{secretName: mqtt-tls, hosts: [mqtt.example.com]}]
                persistence:
                  storageClass: fast
                  accessModes: [ReadWriteOncePod]
                  size: 1.5Ti
                  annotations: {example.com/backup: daily}
                  retention: {whenDeleted: Delete, whenScaled: Retain}
                javaOptions: "-Xlog:gc -XX:MaxRAMPercentage=60"
                pdb: {maxUnavailable: 20%}
                networkPolicy: {clientsFrom: [{ipBlock: {cidr: 10.0.0.0/8}}]}
                serviceAccount: {name: mqtt, annotations: {example.com/role: mqtt}}
                podAntiAffinityPreset: hard
                topologySpreadConstraints:
                  - {maxSkew: 2, topologyKey: rack, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}}
                nodeSelector: {disk: ssd}
                tolerations: [{key: dedicated, operator: Exists}]
                priorityClassName: high
                podAnnotations: {example.com/note: "true"}
                podLabels: {tier: edge}
                extraEnv: [{name: TZ, value: UTC}]
                extraVolumes: [{name: more, emptyDir: {}}]
                extraVolumeMounts: [{name: more, mountPath: /more}]
                envFrom: [{secretRef: {name: more}}]
                initContainers: [{name: prepare, image: busybox}]
                sidecars: [{name: agent, image: agent, securityContext: {runAsUser: 7}}]
                extraDeploy:
                  - {apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-map"}}
                  - "{apiVersion: v1, kind: ConfigMap, metadata: {name: {{ .Release.Name }}-text}}"
                backup: {enabled: true, volume: {nfs: {server: files.example, path: /covey}}}
                drain: {deadlineSeconds: 500}
                terminationGracePeriodSeconds: 600
                """);
        ALL.put("secured", """
                tls: {existingSecret: mqtt-tls, only: true, clientCertificates: optional, clientCaSecret: device-ca}
                websocket: {enabled: true}
                service: {ports: {mqtts: 18883}}
                clusterSecret: {existingSecret: nodes, formerSecret: nodes-before, required: false}
                clusterTls: {existingSecret: node-tls}
                management:
                  usersSecret: operators
                  operators: [sample]
                  tokensSecret: tokens
                  ingress: {enabled: true, host: covey.example.com, tls: [{secretName: dashboard-tls}]}
                config: {management: {metrics-open: false}}
                """);
        ALL.put("more listeners", """
                config:
                  listeners:
                    plant-floor-gateways: {type: tcp, host: 0.0.0.0, port: 1884}
                    browsers: {type: websocket, host: "::", port: 9001}
                    sidecar: {port: 1885}
                    later: {host: 0.0.0.0, port: 1886, enabled: false}
                """);
        ALL.put("behind a balancer", """
                tls: {existingSecret: mqtt-tls, clientCertificates: required, clientCaSecret: device-ca}
                websocket: {enabled: true}
                config:
                  listeners:
                    tcp: {proxy-protocol: true, proxy-addresses: [10.0.0.0/8]}
                    tls: {certificate-identity: user-name}
                    websocket: {allowed-origins: "https://app.example"}
                """);
        ALL.put("own parts", """
                fullnameOverride: demo-covey
                drain: {enabled: false}
                auth: {existingSecret: my-users}
                serviceAccount: {create: false}
                networkPolicy: {enabled: false}
                pdb: {enabled: false}
                affinity: {nodeAffinity: {}}
                topologySpreadConstraints: []
                resources: {}
                """);
    }

    private ValueSets() {}

    /** Name and YAML of each. */
    static Map<String, String> all() {
        return ALL;
    }

    static String of(String name) {
        String values = ALL.get(name);
        if (values == null) {
            throw new IllegalArgumentException("no values are called " + name);
        }
        return values;
    }
}
