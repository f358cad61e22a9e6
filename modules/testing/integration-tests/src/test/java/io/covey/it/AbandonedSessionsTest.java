package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients that make up a new client id at each start and ask for persistent sessions: what is queued for all of these, which nobody comes back for,
 * must not keep publishers out.
 */
@Timeout(180)
@BesideOthers
@Tag("memory")
class AbandonedSessionsTest {
    private static final int SESSIONS = 100;
    private static final int MESSAGES = 1_000;
    private static final String PAYLOAD = "x".repeat(10_000);
    private static final String MEMORY_LIMIT = "mqtt.memory-limit=" + (6 << 20);

    private Path data;
    private int[] ports;
    private NodeProcess node;

    @BeforeEach
    void startNode() throws Exception {
        data = NodeProcess.newData("abandoned");
        ports = LoopbackPorts.free(2);
        start(MEMORY_LIMIT, "storage.spill=false", "mqtt.memory-overflow=drop-longest-absent");
    }

    @AfterEach
    void stopNode() throws Exception {
        node.kill();
    }

    private void start(String... settings) throws IOException, InterruptedException {
        node = NodeProcess.start("abandoned", ports[0], ports[1], data, List.of(settings));
        node.awaitReady();
    }

    private Wire connect(String clientId, boolean clean) throws IOException {
        Wire wire = new Wire(new InetSocketAddress("127.0.0.1", ports[0]), Mqtt.V311, clientId, false);
        ConnectBytes connect = new ConnectBytes(Mqtt.V311, clientId).keepAlive(0);
        wire.send((clean ? connect : connect.resume()).bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private void abandon(String clientId, String filter) throws IOException {
        try (Wire wire = connect(clientId, false)) {
            wire.subscribe(filter, 1);
            wire.disconnect();
        }
    }

    private String delete(String query) {
        return node.delete("/api/v1/sessions" + query).replace(" ", "");
    }

    @Test
    void publishersAreNotKeptOutAndTheNewestMessagesStay() throws Exception {
        for (int i = 0; i < SESSIONS; i++) {
            abandon("random-" + i, "plant/#");
        }
        abandon("reader", "plant/#");

        // Two and a half times what the node may hold, to each of which it must say PUBACK.
        try (Wire publisher = connect("publisher", true)) {
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish("plant/" + i % 40, i + PAYLOAD, 1);
            }
        }

        assertThat(node.log())
                .containsPattern("WARN.*dropped acknowledged messages; clientId='random-\\d+' count=\\d+ reason=evicted"
                        + " limit=mqtt.memory-limit value=6291456 topic='plant/");
        assertThat(node.get("/metrics")).containsPattern("reason=\"absent_session\"\\} [1-9]");
        try (Wire reader = connect("reader", false)) {
            Packet first = reader.next(Packet.PUBLISH);
            assertThat(first.text()).as("the oldest are gone").doesNotStartWith("0x");
        }
        assertThat(node.get("/api/v1/sessions?limit=2").replace(" ", ""))
                .contains("\"selected\":" + (SESSIONS + 1))
                .contains("\"clientId\":\"random-0\"")
                .contains("\"clientId\":\"random-1\"")
                .doesNotContain("\"clientId\":\"random-2\"");
        assertThat(delete("?match=random-*")).contains("\"ended\":" + SESSIONS);
        assertThat(node.get("/api/v1/sessions").replace(" ", "")).contains("\"selected\":1");
    }

    @Test
    void loweredLimitsHoldForSessionsThatExistAndTheSessionsEndInTime() throws Exception {
        abandon("old", "a");
        try (Wire publisher = connect("publisher", true)) {
            for (int i = 0; i < 20; i++) {
                publisher.publish("a", "m" + i, 1);
            }
        }
        assertThat(node.terminate()).isZero();

        start("mqtt.queue.messages=5", "mqtt.queue.overflow=drop-newest", "mqtt.session.expiry.max=3600");
        assertThat(session("old")).as("until the operator confirms").contains("\"messages\":20,");
        confirmFile();
        Waiting.until("the queue is cut", () -> session("old").contains("\"messages\":5,"));
        Waiting.until("the expiry is lowered", () -> session("old").contains("\"expirySeconds\":3600"));
        assertThat(node.terminate()).isZero();

        Thread.sleep(1_000);
        start("mqtt.session.expiry.max=1");
        assertThat(session("old")).contains("\"messages\":5,");
        confirmFile();
        Waiting.until("the session has expired", () -> session("old").contains("nosessionforthisclientid"));
    }

    @Test
    void aStartKeepsTheHistoryAndTheRowsThatItsFileWouldLose() throws Exception {
        String group = "groups.jobs.filter=jobs";
        String[] sink = {"sinks.copy.type=republish", "sinks.copy.topics=jobs"};
        assertThat(node.terminate()).isZero();
        start(group, "groups.jobs.history=7d", sink[0], sink[1], "sinks.copy.topic=first", "sinks.copy.paused=true");
        try (Wire publisher = connect("publisher", true)) {
            publisher.publish("jobs", "job", 1);
        }
        assertThat(node.terminate()).isZero();

        start(group, "groups.jobs.history=0");
        assertThat(node.log()).contains("groups.jobs: up to 1 history message would be deleted");
        assertThat(node.terminate()).isZero();

        start(group, "groups.jobs.history=0", sink[0], sink[1], "sinks.copy.topic=second");
        assertThat(node.get("/api/v1/groups/jobs")).contains("\"historySeconds\" : 604800", "\"messages\" : 1");
        assertThat(node.get("/api/v1/sinks/copy")).contains("\"paused\" : true");
    }

    private void confirmFile() throws Exception {
        CoveyCommand.run(
                0,
                "",
                List.of(
                        "configuration",
                        "--reset",
                        "mqtt",
                        "--yes",
                        "--management",
                        "127.0.0.1:" + node.managementPort()));
    }

    private String session(String clientId) {
        return node.get("/api/v1/sessions/" + clientId).replace(" ", "");
    }
}
