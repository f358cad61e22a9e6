package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the fixtures of the features of every release. {@link FixtureRecorder} writes them. */
@Timeout(120)
@BesideOthers
@Tag("sampled")
class ReleasedFeaturesTest {
    private static final int ADDED = 40;

    private final FixtureNodes nodes = new FixtureNodes();

    @TempDir
    Path directory;

    static List<Release> withFeatures() throws IOException {
        return Release.sampleWith("features.tar.xz");
    }

    static List<Release> withQueues() throws IOException {
        return Release.sampleWith("queues.tar.xz");
    }

    static List<Release> withFleet() throws IOException {
        return Release.sampleWith(FleetFixture.ARCHIVE);
    }

    static List<Release> withOutcomes() throws IOException {
        return Release.sampleWith(OutcomesFixture.ARCHIVE);
    }

    static List<Release> withOwners() throws IOException {
        return Release.sampleWith(OwnersFixture.ARCHIVE);
    }

    @AfterEach
    void killNodes() throws Exception {
        nodes.kill();
    }

    @ParameterizedTest
    @MethodSource("withFeatures")
    void featuresAreIntactAndNewMessagesFollowTheBacklog(Release release) throws Exception {
        assertFeatures(release, "features.tar.xz");
    }

    @Test
    void featuresThatWereHeldAtFormat14AreIntact() throws Exception {
        assertFeatures(Release.HELD, "held-features.tar.xz");
    }

    private void assertFeatures(Release release, String archive) throws Exception {
        nodes.startWithFeatures(release.unpack(archive, directory));
        publish("long/1", 12_000);
        publish("short/1", 300);
        nodes.kill();

        NodeProcess restarted = nodes.startWithFeatures(directory);
        // Only 0.1.0 stored a group's unacknowledged QoS 1 messages in the member's session.
        consume("worker", "long/1", 12_000 + ADDED, release.version().equals("0.1.0") ? 10 : 0);
        consume("reader", "long/1", 12_000 + 2 * ADDED, 10);
        consume("hashed-worker", "short/1", 300 + ADDED, 0);
        assertSinkDelivers(restarted, 300 + 2 * ADDED);
        assertBanUserAndRole(restarted);
        nodes.probe(0).client("late").subscribe("later", 1).receive("later", "due");
        Waiting.until(
                "the delayed message is retained",
                () -> restarted.get("/api/v1/retained").contains("\"due\""));
        assertThat(restarted.log()).doesNotContain("dropped acknowledged messages", "sink cannot deliver");
    }

    @ParameterizedTest
    @MethodSource("withQueues")
    void declaredGroupsPreparedSessionsAndTenantsAreIntact(Release release) throws Exception {
        Probe tenant = nodes.startWithTenant(release.unpack("queues.tar.xz", directory));
        Probe probe = nodes.probe(0);
        probe.client("publisher").publish("jobs/1", "200", 1).publish("cmd/1", "200", 1);
        tenant.client("publisher").publish("cmd/1", "acme200", 1);

        JsonObject group = only(nodes.get(0).get("/api/v1/groups"), "groups");
        assertThat(group.getJsonObject("settings").getInteger("maxDeliveries")).isEqualTo(3);
        assertThat(only(nodes.get(0).get("/api/v1/groups/jobs/dead-letters"), "deadLetters")
                        .getMap())
                .containsEntry("topic", "jobs/bad")
                .containsEntry("payload", "poison");
        ConnectBytes meter = new ConnectBytes(Mqtt.V5, "meter-1").persistent();
        assertQueue(probe.client("worker").subscribe("$share/jobs/jobs/#", 1), "jobs/1", "");
        assertQueue(probe.accepted(meter, true), "cmd/1", "");
        assertQueue(tenant.accepted(meter, true), "cmd/1", "acme");
        tenant.client("reader").subscribe("status", 1).receive("status", "acme");
        probe.client("reader").subscribe("status", 1).quiet();
    }

    @ParameterizedTest
    @MethodSource("withFleet")
    void broadcastsReceiptsDeferredMessagesAndSpreadUsersAreIntact(Release release) throws Exception {
        new FleetFixture(nodes, release.unpack(FleetFixture.ARCHIVE, directory)).check();
    }

    @ParameterizedTest
    @MethodSource("withOutcomes")
    void outcomesDeadLettersAndLineageAreIntact(Release release) throws Exception {
        new OutcomesFixture(nodes, release.unpack(OutcomesFixture.ARCHIVE, directory)).check();
    }

    @ParameterizedTest
    @MethodSource("withOwners")
    void ownersAndTheOtherAdditionsOfFormat15AreIntact(Release release) throws Exception {
        new OwnersFixture(nodes, release.unpack(OwnersFixture.ARCHIVE, directory)).check();
    }

    /** Receives the 200 stored messages and the new one. */
    private static void assertQueue(Wire client, String topic, String prefix) throws IOException {
        for (int n = 0; n <= 200; n++) {
            client.receive(topic, prefix + n, 1);
        }
        client.quiet().disconnect();
    }

    /** Publishes as the client that sent the stored messages, because order is guaranteed per publisher. */
    private void publish(String topic, int first) throws IOException {
        Wire publisher = nodes.probe(0).accepted(new ConnectBytes(Mqtt.V5, "device"));
        for (int n = first; n < first + ADDED; n++) {
            publisher.publish(topic, FixtureRecorder.payload(topic, n), 1);
        }
        publisher.disconnect();
    }

    /** Receives the backlog, and more messages that are published halfway. The session itself holds the first {@code inFlight}. */
    private void consume(String clientId, String topic, int backlog, int inFlight) throws IOException {
        Wire member = nodes.probe(0).accepted(new ConnectBytes(Mqtt.V5, clientId).persistent(), true);
        for (int n = 0; n < backlog + ADDED; n++) {
            Packet message = member.next(Packet.PUBLISH);
            assertThat(message.topic()).as(clientId).isEqualTo(topic);
            assertThat(message.text()).as(clientId).isEqualTo(FixtureRecorder.payload(topic, n));
            if (n < inFlight) {
                assertThat(message.dup())
                        .as("DUP of message %d for %s", n, clientId)
                        .isTrue();
                assertThat(message.id()).as("the original Packet Identifier").isEqualTo(n + 2);
            }
            if (n == backlog / 2) {
                publish(topic, backlog);
            }
            member.accept(message);
        }
        member.quiet().disconnect();
    }

    private static void assertSinkDelivers(NodeProcess node, int count) throws IOException, InterruptedException {
        List<Integer> rows = new CopyOnWriteArrayList<>();
        HttpServer target = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        target.createContext("/", exchange -> {
            String row = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            rows.add(new JsonObject(row).getInteger("n"));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        target.start();
        try {
            String url = "http://127.0.0.1:" + target.getAddress().getPort();
            JsonObject changes = JsonObject.of("sinks.hook.url", url, "sinks.hook.paused", "false");
            assertThat(node.patch("/api/v1/configuration", changes.encode())).doesNotContain("\"error\"");
            Waiting.until("the sink has delivered all rows", () -> rows.size() >= count);
            Waiting.until(
                    "the sink's queue is empty",
                    () -> only(node.get("/api/v1/sinks"), "sinks").getInteger("queued") == 0);
        } finally {
            target.stop(0);
        }
        assertThat(rows).isEqualTo(IntStream.range(0, count).boxed().toList());
    }

    private void assertBanUserAndRole(NodeProcess node) throws IOException {
        Probe probe = nodes.probe(0);
        probe.send(new ConnectBytes(Mqtt.V5, "flooder")).connectRefused(0x8A); // Banned
        probe.send(meter("wrong")).connectRefused(0x86); // Bad User Name or Password
        probe.accepted(meter("example")).disconnect();
        assertThat(only(node.get("/api/v1/users"), "entries").getJsonArray("roles"))
                .containsExactly("meter");
        assertThat(only(node.get("/api/v1/roles"), "roles").getJsonArray("rules"))
                .containsExactly("allow publish meters/%u");
    }

    private static ConnectBytes meter(String password) {
        return new ConnectBytes(Mqtt.V5, "meter")
                .userName("meter-1".getBytes(StandardCharsets.UTF_8))
                .password(password.getBytes(StandardCharsets.UTF_8));
    }

    private static JsonObject only(String response, String list) {
        JsonArray items = new JsonObject(response).getJsonArray(list);
        assertThat(items).as(response).hasSize(1);
        return items.getJsonObject(0);
    }
}
