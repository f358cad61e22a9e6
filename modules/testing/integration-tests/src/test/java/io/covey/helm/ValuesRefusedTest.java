package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Wrong values are refused before anything is installed, with a message that names the value. */
class ValuesRefusedTest {

    /** The schema finds everything at once. */
    @Test
    void schemaNamesEachWrongValue() {
        String message = Chart.refusal("""
                replicas: 5
                replicaCount: three
                config: []
                image: {repo: x, digest: latest, pullPolicy: always}
                service: {type: Loadbalancer, ports: {mqtt: 70000}}
                persistence: {size: 8GB, accessModes: [ReadWriteMany]}
                auth: {username: 'a:b', users: {ann: secret}}
                autoscaling: {minReplicas: 2}
                podAntiAffinityPreset: strict
                pdb: {maxUnavailable: one}
                livenessProbe: {httpGet: {}}
                networkPolicy: {managementFrom: [{}]}
                terminationGracePeriodSeconds: 10
                resources: {request: {}}
                topologySpreadConstraints: [{maxSkew: 1}]
                """);

        assertThat(message)
                .contains("at '': additional properties 'replicas' not allowed")
                .contains("at '/replicaCount': got string, want integer")
                .contains("at '/config': got array, want object")
                .contains("at '/image': additional properties 'repo' not allowed")
                .contains("at '/image/digest': 'latest' does not match pattern")
                .contains("at '/image/pullPolicy': value must be one of 'Always', 'IfNotPresent', 'Never'")
                .contains("at '/service/type': value must be one of 'ClusterIP', 'NodePort', 'LoadBalancer'")
                .contains("at '/service/ports/mqtt': maximum: got 70,000, want 65,535")
                .contains("at '/persistence/size': '8GB' does not match pattern")
                .contains("at '/persistence/accessModes/0': value must be one of")
                .contains("at '/auth/username': 'a:b' does not match pattern")
                .contains("at '/auth/users/ann': 'secret' does not match pattern")
                .contains("at '/autoscaling/minReplicas': minimum: got 2, want 3")
                .contains("at '/podAntiAffinityPreset': value must be one of")
                .contains("at '/pdb/maxUnavailable'")
                .contains("at '/livenessProbe': additional properties 'httpGet' not allowed")
                .contains("at '/networkPolicy/managementFrom/0'")
                .contains("at '/terminationGracePeriodSeconds': minimum")
                .contains("at '/resources': additional properties 'request' not allowed")
                .contains("at '/topologySpreadConstraints/0': missing properties 'topologyKey', 'whenUnsatisfiable'");
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                refused(
                        "config: {cluster: {members: [a]}}",
                        "config: the key cluster.members is managed by the chart, which derives it from the headless service"),
                refused("config: {cluster.members: a}", "config: the key cluster.members is managed by the chart"),
                refused(
                        "config: {auth: {allow-anonymous: true}}",
                        "config: the key auth.allow-anonymous is managed by the chart, which derives it from auth.anonymous"),
                refused(
                        "config: {listeners: {tcp: {port: 1884}}}",
                        "config: the key listeners.tcp.port is managed by the chart, which derives it from service.ports.mqtt"),
                refused(
                        "tls: {existingSecret: a}\nconfig: {listeners: {tls: {client-ca-file: b}}}",
                        "config: the key listeners.tls.client-ca-file is managed by the chart, which derives it from tls.clientCertificates"),
                refused(
                        "config: {listeners: {websocket: {paths: /a}}}",
                        "config: the key listeners.websocket.paths is managed by the chart, which derives it from websocket.enabled"),
                refused(
                        "config: {cluster: {backup-count: 3}}",
                        "config.cluster.backup-count: 3 backups need at least 4 nodes, but there are 3"),
                refused(
                        "config: {cluster: {minimum-members: 4}}",
                        "config.cluster.minimum-members: 4 exceeds the number of nodes, which is 3"),
                refused(
                        "replicaCount: 5\nconfig: {cluster: {minimum-members: 2}}",
                        "config.cluster.minimum-members: must be a majority of the 5 nodes, but is 2"),
                refused("sinkSecrets: {db: {password: {name: s, key: k}}}", "sinkSecrets.db: there is no such sink"),
                refused(
                        "sourceSecrets: {k: {password: {name: s, key: k}}}",
                        "sourceSecrets.k: there is no such source"),
                refused(
                        "{config: {sinks: {db: {type: sql, password: p}}}, sinkSecrets: {db: {password: {name: s, key: k}}}}",
                        "sinkSecrets.db.password: cannot be combined with config.sinks.db.password"),
                refused("config: {cluster: {zone: a}}", "config: the key cluster.zone is managed by the chart"),
                refused(
                        "management: {ingress: {enabled: true}}",
                        "exposing the dashboard requires management.usersSecret"),
                refused(
                        "management: {service: {type: NodePort}}",
                        "exposing the dashboard requires management.usersSecret"),
                refused("backup: {enabled: true}", "backup.volume: missing"),
                refused("backup: {restore: latest}", "backup.volume: missing"),
                refused(
                        "{backup: {enabled: true, volume: {emptyDir: {}}}, management: {tokensSecret: mine}}",
                        "backup.credentialsSecret: missing"),
                refused(
                        "{clusterEncryption: required, clusterSecret: {enabled: false}}",
                        "clusterEncryption: required needs the cluster secret"),
                refused(
                        "{clusterEncryption: required, clusterSecret: {required: false}}",
                        "clusterEncryption: required needs clusterSecret.required=true"),
                refused("ingress: {enabled: true}", "ingress.enabled: an Ingress carries only MQTT over WebSocket"),
                refused(
                        "auth: {existingSecret: s, password: p}",
                        "auth.existingSecret: cannot be combined with auth.password"),
                refused("auth: {password: \"" + "\u00e4".repeat(37) + "\"}", "auth.password: must be at most 72 bytes"),
                refused(
                        "auth: {users: {covey: $2b$10$abcdefghijklmnopqrstuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuu}}",
                        "auth.users: covey is already defined by auth.username"),
                refused(
                        "autoscaling: {enabled: true, minReplicas: 5, maxReplicas: 4}",
                        "autoscaling.minReplicas: must not exceed autoscaling.maxReplicas"),
                refused(
                        "autoscaling: {enabled: true, targetCPUUtilizationPercentage: 0}",
                        "autoscaling: set targetCPUUtilizationPercentage"),
                refused(
                        "{drain: {deadlineSeconds: 300}, terminationGracePeriodSeconds: 150}",
                        "terminationGracePeriodSeconds: 150 is too short for drain.deadlineSeconds=300; it must be at least 330"));
    }

    private static Arguments refused(String values, String message) {
        return Arguments.of(values, message);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refused")
    void whatContradictsItselfIsRefused(String values, String message) {
        assertThat(Chart.refusal(values)).contains(message);
    }
}
