package io.covey.it.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** An operator observes and repairs the sinks of three nodes through the metrics, the REST API and covey sinks. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("integrations")
@BesideOthers
class SinkOperationsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SINKS = "/api/v1/sinks";
    private static ClusterProcesses cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ClusterProcesses.start(3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Adds a sink at runtime. A message without a room becomes a dead letter. */
    private static void addSink(String name) {
        String prefix = "sinks." + name;
        change(new JsonObject()
                .put(prefix + ".type", "republish")
                .put(prefix + ".sql", "SELECT payload.room AS room FROM \"" + name + "/#\"")
                .put(prefix + ".topic", "out/${room}"));
    }

    private static void change(JsonObject settings) {
        JsonObject response = new JsonObject(cluster.node(0).patch("/api/v1/configuration", settings.encode()));
        assertThat(response.getJsonArray("failed")).as(response.encode()).isEmpty();
        assertThat(response.getJsonObject("missing").getJsonArray("nodes")).isEmpty();
    }

    private static void publish(int node, String topic, String payload) throws IOException {
        try (Probe probe = cluster.probe(node, Mqtt.V5)) {
            probe.client("publisher").publish(topic, payload, 1);
        }
    }

    private static JsonObject sink(String name) {
        return new JsonObject(cluster.node(1).get(SINKS + "/" + name));
    }

    private static void awaitCount(String name, String field, long count) {
        Waiting.atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(sink(name).getLong(field)).as(field).isEqualTo(count));
    }

    private static String covey(int status, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "sinks", "--management", "http://127.0.0.1:" + cluster.node(1).managementPort()));
        command.addAll(List.of(arguments));
        return CoveyCommand.run(status, "", command);
    }

    @Test
    void countersAreSummedOverTheNodesAndTheLastFailingMessageIsShown() throws Exception {
        addSink("counted");
        Instant before = Instant.now().minusSeconds(5);

        publish(0, "counted/a", "{\"room\": \"a\"}");
        publish(2, "counted/b", "{\"room\": \"b\"}");
        publish(2, "counted/c", "not JSON");

        awaitCount("counted", "delivered", 2);
        JsonObject sink = sink("counted");
        assertThat(sink.getLong("matched")).isEqualTo(3);
        assertThat(sink.getJsonObject("failedByReason").encode()).isEqualTo("{\"invalid_json\":1}");
        assertThat(Instant.parse(sink.getJsonObject("lastRuleFailure").getString("at")))
                .isAfter(before);
        assertThat(covey(0, "counted"))
                .containsPattern("counted +republish +running +3 +1 +2")
                .contains("not JSON");
        assertThat(cluster.node(2).get("/metrics"))
                .contains("covey_sink_matched_total{sink=\"counted\"} 2.0")
                .contains("covey_sink_rule_failures_total{reason=\"invalid_json\",sink=\"counted\"} 1.0")
                .contains("covey_sink_rule_failures_total{reason=\"step_limit\",sink=\"counted\"} 0.0");
        assertThat(cluster.node(1).get("/api/v1/explain?client=x&topic=counted/a"))
                .contains("These sinks select messages on counted/a: counted.");
        assertThat(cluster.node(1).get("/api/v1/explain?client=x&topic=other")).doesNotContain("These sinks");
    }

    @Test
    void aPausedSinkQueuesAndReportsItsBacklogOnce() throws Exception {
        addSink("held");
        assertThat(covey(0, "held", "--pause")).contains("held paused");

        publish(0, "held/a", "{\"room\": \"a\"}");

        awaitCount("held", "queued", 1);
        assertThat(sink("held").getString("state")).isEqualTo("paused");
        assertThat(sink("held").getLong("delivered")).isZero();
        Waiting.atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.node(2).get("/metrics"))
                        .contains("covey_sink_queued_rows{sink=\"held\"} 1.0", "covey_sink_paused{sink=\"held\"} 1.0")
                        .doesNotContain("covey_sink_lag_seconds{sink=\"held\"} 0.0\n"));
        cluster.node(2).post(SINKS + "/held/resume");
        awaitCount("held", "delivered", 1);
    }

    @Test
    void deadLettersAreListedReplayedAndPurged() throws Exception {
        addSink("dead");
        publish(0, "dead/first", "{}");
        awaitCount("dead", "deadLetters", 1);
        publish(2, "dead/second", "{}");
        awaitCount("dead", "deadLetters", 2);
        assertThat(covey(0, "dead", "--dead-letters", "--limit", "1"))
                .contains("dead/first", "{\"room\":null}")
                .doesNotContain("dead/second");

        change(new JsonObject().put("sinks.dead.topic", "out/fixed"));
        assertThat(covey(0, "dead", "--replay", "--limit", "1")).contains("1 dead letters replayed");

        awaitCount("dead", "delivered", 1);
        assertThat(covey(0, "dead", "--purge")).contains("1 dead letters purged");
        awaitCount("dead", "deadLetters", 0);
        assertThat(cluster.node(1).get("/api/v1/audit"))
                .contains("replayed 1 dead letters", "purges the dead letters; 1 dead letter");
    }

    @Test
    void theQueuesOfARemovedSinkHaveMetricsAndAreNoClients() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        Path data = NodeProcess.newData("orphan");
        List<String> sink = List.of(
                "sinks.gone.type=republish", "sinks.gone.topics=in", "sinks.gone.topic=out", "sinks.gone.paused=true");
        NodeProcess node = NodeProcess.start("orphan", ports[0], ports[1], data, sink);
        try (MqttClient client = new MqttClient(node.uri(), "publisher", new MemoryPersistence())) {
            node.awaitReady();
            client.connect();
            client.publish("in", new byte[] {1}, 1, false);
            client.disconnect();
        } finally {
            node.terminate();
        }

        NodeProcess restarted = NodeProcess.start("orphan", ports[0], ports[1], data, List.of());
        try {
            restarted.awaitReady();
            Waiting.atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(restarted.get("/metrics"))
                            .contains("covey_sink_orphaned_rows{sink=\"gone\"} 1.0", "\nmqtt_sessions 0.0"));
            assertThat(restarted.get("/api/v1/clients")).doesNotContain("$sink/");
        } finally {
            restarted.kill();
        }
    }

    @Test
    void anUnknownSinkAndAPartialPurgeAreErrors() throws Exception {
        assertThat(cluster.node(0).get(SINKS + "/nowhere")).contains("no responding node has a sink named 'nowhere'");
        assertThat(cluster.node(0).post(SINKS + "/nowhere/pause")).contains("no sink named 'nowhere'");
        assertThat(covey(2, "nowhere", "--purge", "--limit", "1")).contains("--limit applies only to");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aNodeThatIsDownIsNamed() throws Exception {
        addSink("partial");
        String name = new JsonObject(cluster.node(2).get("/api/v1/me")).getString("node");

        cluster.node(2).kill();

        Waiting.atMost(TIMEOUT).untilAsserted(() -> assertThat(covey(1)).contains("partial", "node " + name));
    }
}
