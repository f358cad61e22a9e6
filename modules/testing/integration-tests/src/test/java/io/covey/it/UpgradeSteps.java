package io.covey.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Gives the cluster of an {@link Upgrade} from 0.5 what the changed defaults affect most: no secret, a user without a role,
 * anonymous clients beside a role, an override, and a disk that evicts. Takes the steps that {@code covey check} names.
 */
final class UpgradeSteps {
    private static final String EVICT = "mqtt.memory-overflow=drop-longest-absent";
    private static final String ALLOW_WITHOUT_RULES = "access.allow-without-rules=true";
    private static final String SECRET = "cluster.secret=" + "0123456789abcdef".repeat(4);

    /** The settings of the previous release. */
    static final List<String> BEFORE = List.of("storage.max-size=64MB", "mqtt.memory-limit=64MB");

    /** The settings that the upgrade adds. */
    static final List<String> DURING = List.of(SECRET, "cluster.secret-required=false", ALLOW_WITHOUT_RULES, EVICT);

    /** The settings of the second rolling restart, which requires the secret and stops evicting. */
    static final List<String> AFTER = List.of(SECRET, ALLOW_WITHOUT_RULES);

    private static final String ABANDONED = "abandoned";
    private static final String PASSWORD = "correct horse";
    private static final int FILL_MEGABYTES = 100;
    private static final int ROUND_MEGABYTES = 4;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int QUOTA_EXCEEDED = 0x97;

    private final ClusterProcesses cluster;
    private final NumberedBacklog abandoned;
    private int round;

    /** Creates the abandoned session before all others, so that it is evicted first. */
    UpgradeSteps(ClusterProcesses cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        NodeProcess node = cluster.node(0);
        abandoned = NumberedBacklog.create(node, ABANDONED);
        abandoned.publish(node, FILL_MEGABYTES);
        Waiting.until("the disk evicts", () -> sum("mqtt_messages_dropped_total") > 0);
        assertThat(List.of(
                        node.put("/api/v1/roles/meter", "{\"rules\": [\"allow publish meters/%u\"]}"),
                        node.put(
                                "/api/v1/users/meter-1",
                                JsonObject.of("password", PASSWORD, "roles", List.of("meter"))
                                        .encode()),
                        node.put(
                                "/api/v1/users/backend",
                                JsonObject.of("password", PASSWORD).encode()),
                        node.patch("/api/v1/configuration", "{\"mqtt.queue.messages\": \"1000000\"}")))
                .noneMatch(response -> response.contains("\"error\""));
    }

    private double sum(String metric) {
        return IntStream.range(0, cluster.size())
                .mapToDouble(node -> NodeMetrics.of(cluster.node(node)).sum(metric))
                .sum();
    }

    /** Runs this checkout's {@code covey check} against the previous release, before and after the steps. */
    void check() {
        List<String> onNetwork = List.of("cluster.enabled=true", "cluster.host=192.0.2.1", "cluster.members=192.0.2.1");
        assertThat(check(2, onNetwork)).contains("cluster.secret", "cluster.secret-required");
        assertThat(check(0, List.of()))
                .contains(ALLOW_WITHOUT_RULES, EVICT, "% of storage.max-size")
                .contains("mqtt.queue.overflow now defaults", "management.trust-local now defaults");
        assertThat(check(0, DURING)).doesNotContain(ALLOW_WITHOUT_RULES, EVICT);
    }

    private String check(int status, List<String> settings) {
        List<String> command = new ArrayList<>(List.of("check", "--config=/dev/null", "--running", management()));
        settings.forEach(setting -> command.add("--set=" + setting));
        return CoveyCommand.run(status, "", command);
    }

    private String management() {
        return "--management=127.0.0.1:" + cluster.node(0).managementPort();
    }

    /** Checks that both users have their former permissions on every node, and that the full disk accepts messages. */
    void afterRound(boolean evicts) throws IOException {
        for (int node = 0; node < cluster.size(); node++) {
            assertThat(publish(node, "backend", "anything", "")).isLessThan(0x80);
            assertThat(publish(node, "meter-1", "meters/meter-1", "")).isLessThan(0x80);
            assertThat(publish(node, "meter-1", "anything", "")).isEqualTo(NOT_AUTHORIZED);
        }
        if (evicts) {
            abandoned.publish(cluster.node(round++ % cluster.size()), ROUND_MEGABYTES);
        }
    }

    /** Checks that the abandoned queue blocks its topic at the new default, until its session is deleted. */
    String finish() throws InterruptedException {
        String topic = "backlog/" + ABANDONED;
        String payload = NumberedBacklog.payload(0);
        assertThat(cluster.node(0).get("/api/v1/users?role=unrestricted"))
                .contains("backend")
                .doesNotContain("meter-1");
        Waiting.untilDone(
                "the abandoned queue blocks its topic",
                () -> assertThat(publish(1, "backend", topic, payload)).isEqualTo(QUOTA_EXCEEDED));
        CoveyCommand.run(0, "", List.of("kick", "--delete", ABANDONED, "--config=/dev/null", management()));
        Waiting.untilDone(
                "the topic is accepted again",
                () -> assertThat(publish(1, "backend", topic, payload)).isLessThan(0x80));
        return "steps: the cluster got a secret, both users kept their permissions, and the full disk accepted "
                + abandoned.published() + " messages until it stopped evicting";
    }

    /** Returns the Reason Code of PUBACK. */
    private int publish(int node, String user, String topic, String payload) throws IOException {
        try (Wire wire = cluster.wire(node, Mqtt.V5, user)) {
            wire.send(new ConnectBytes(Mqtt.V5, user)
                    .userName(user.getBytes(UTF_8))
                    .password(PASSWORD.getBytes(UTF_8))
                    .bytes());
            assertThat(wire.next(Packet.CONNACK).code())
                    .as("CONNACK of %s at node %d", user, node + 1)
                    .isZero();
            int code = wire.send(wire.make.publish(topic, payload, 1, 1))
                    .next(Packet.PUBACK)
                    .code();
            wire.disconnect();
            return code;
        }
    }
}
