package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.released.FixtureNodes;
import io.covey.it.released.Release;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What an earlier release stored is there, whole: sessions with their messages in order, retained messages, the queue of a Shared Subscription, QoS 2
 * handshakes that were cut short. The fixtures of a {@link Release} are never changed.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@BesideOthers
public class ReleasedDataTest {
    private final FixtureNodes nodes = new FixtureNodes();

    private boolean isRestored;

    static List<Release> withOneNode() throws IOException {
        return Release.sampleWith("one-node.tar.xz");
    }

    static List<Release> withThreeNodes() throws IOException {
        return Release.sampleWith("three-nodes.tar.xz");
    }

    static List<Release> withBackup() throws IOException {
        return Release.sampleWith("one.backup.xz");
    }

    @AfterEach
    void killNodes() throws Exception {
        nodes.kill();
    }

    @ParameterizedTest
    @MethodSource("withOneNode")
    @Tag("sampled")
    void ofOneNode(Release release) throws Exception {
        nodes.start(unpack(release, "one-node"));
        assertNothingIsMissing();
    }

    @ParameterizedTest
    @MethodSource("withThreeNodes")
    @Tag("sampled")
    void ofThreeNodes(Release release) throws Exception {
        nodes.startCluster(unpack(release, "three-nodes"));
        assertNothingIsMissing();
    }

    @ParameterizedTest
    @MethodSource("withBackup")
    @Tag("sampled")
    void ofABackupFile(Release release) throws Exception {
        Path file = release.unpackBackup(NodeProcess.newData("backup"));
        Path data = file.resolveSibling("data");
        isRestored = true;
        assertThat(covey("restore", "--from=" + file, "--data=" + data, "--node=n0"))
                .contains("in 31 of 31 partitions");
        nodes.start(data);
        assertNothingIsMissing();
    }

    @Test
    @Tag("sampled")
    void ofOneNodeThatWasHeldAtFormat14OnceTheHoldIsRemoved() throws Exception {
        Path data = unpack(Release.HELD, "held-one-node");
        String identity = Files.readString(data.resolve("covey.node"));
        assertThat(identity).startsWith("covey-storage 14");

        int[] ports = LoopbackPorts.free(2);
        NodeProcess held = NodeProcess.start("n0", ports[0], ports[1], data, List.of("cluster.format-version=14"));
        try {
            assertThat(held.awaitEnd()).isEqualTo(2);
        } finally {
            held.kill();
        }
        assertThat(held.log()).contains("cluster.format-version: '14'", "remove this key");
        assertThat(data.resolve("covey.node")).hasContent(identity);

        nodes.start(data);
        assertNothingIsMissing();
    }

    @Test
    @Tag("sampled")
    void ofThreeNodesThatWereHeldAtFormat14() throws Exception {
        nodes.startCluster(unpack(Release.HELD, "held-three-nodes"));
        assertNothingIsMissing();
    }

    /** Follows docs/guides/operate/backup.md: backs up a running node, and restores the file to one node of a new cluster. */
    @Test
    @Tag("search")
    void ofOneNodeAfterABackupAndARestoreToACluster() throws Exception {
        Path data = NodeProcess.newData("restored");
        Files.createDirectories(data);
        String file = data.resolve("covey.backup").toString();
        NodeProcess source = nodes.start(unpack(new Release("dev-9183d44"), "one-node"));
        assertThat(covey("backup", "--management", "http://127.0.0.1:" + source.managementPort(), "--to", file))
                .contains("in 31 of 31 partitions");
        nodes.kill();

        String first = data.resolve("data0").toString();
        isRestored = true;
        assertThat(covey("restore", "--from", file, "--data", first, "--node", "n0", "--cluster", "probe"))
                .containsPattern("restored [1-9]\\d* sessions, [1-9]\\d* queued messages");
        nodes.startCluster(data);
        assertNothingIsMissing();
    }

    /** The file is the response of {@code GET /api/v1/backup} at bb93239, whose clients are owed the same. */
    @Test
    @Tag("search")
    void ofABackupFileRestoredToAnotherPartitionCount() throws Exception {
        Path data = NodeProcess.newData("redistributed");
        Path file = new Release("dev-bb93239").unpackBackup(data);

        String first = data.resolve("data0").toString();
        isRestored = true;
        assertThat(covey(
                        "restore",
                        "--from",
                        file.toString(),
                        "--data",
                        first,
                        "--node",
                        "n0",
                        "--cluster",
                        "probe",
                        "--partitions",
                        "47"))
                .contains("in 31 of 31 partitions", "redistributed them to 47 partitions", "cluster.partitions=47");
        nodes.startCluster(data, "cluster.partitions=47");

        assertNothingIsMissing();
    }

    public static String covey(String... arguments) throws IOException, InterruptedException {
        return CoveyCommand.run(0, "", List.of(arguments));
    }

    private static Path unpack(Release release, String name) throws IOException, InterruptedException {
        return release.unpack(name + ".tar.xz", NodeProcess.newData(name));
    }

    private void assertNothingIsMissing() throws Exception {
        int next = 0;
        for (String[] handshake : Release.clients("unreleased").toList()) {
            goOn(next++, handshake);
        }
        for (String[] session : Release.clients("session").toList()) {
            assertSession(next++, session);
        }
        assertRetained();
        assertShared();
    }

    private Wire resume(int at, Mqtt mqtt, String clientId) throws IOException {
        ConnectBytes connect = new ConnectBytes(mqtt, clientId).persistent();
        InetSocketAddress address =
                new InetSocketAddress("127.0.0.1", nodes.get(at).mqttPort());
        Wire wire = new Wire(address, mqtt, clientId, false).send(connect.bytes());
        assertThat(wire.next(Packet.CONNACK).sessionPresent()).as(clientId).isTrue();
        return isRestored ? wire.freeingUnknownIds(heldBy(clientId)) : wire;
    }

    private static List<Integer> heldBy(String clientId) throws IOException {
        return Release.clients("session")
                .filter(session -> session[1].equals(clientId))
                .flatMap(session -> Stream.of(session[3].split(" ")))
                .filter(id -> !id.isEmpty())
                .map(Integer::valueOf)
                .toList();
    }

    /** A client had PUBREC for its message and has not sent PUBREL: it sends the message again, and nobody gets it twice. */
    private void goOn(int at, String[] handshake) throws IOException {
        Mqtt mqtt = handshake[2].equals("5") ? Mqtt.V5 : Mqtt.V311;
        try (Wire wire = resume(at, mqtt, handshake[1])) {
            wire.send(wire.make.duplicate(handshake[3], handshake[4], 2, Release.UNRELEASED_ID))
                    .next(Packet.PUBREC, Release.UNRELEASED_ID);
            wire.send(wire.make.acknowledge(Packet.PUBREL, Release.UNRELEASED_ID))
                    .next(Packet.PUBCOMP, Release.UNRELEASED_ID);
            wire.disconnect();
        }
    }

    private void assertSession(int at, String[] session) throws IOException {
        Mqtt mqtt = session[2].equals("5") ? Mqtt.V5 : Mqtt.V311;
        List<String> owed = List.of(session[4].split("\\|"));
        String topics = "lager/" + session[1].replaceAll("\\D", "");
        List<String> messages = new ArrayList<>();
        List<String> released = new ArrayList<>();
        try (Wire wire = resume(at, mqtt, session[1])) {
            while (messages.size() < owed.size()) {
                Packet packet = wire.next();
                if (packet.type() == Packet.PUBREL) {
                    released.add(String.valueOf(packet.id()));
                    wire.send(wire.make.acknowledge(Packet.PUBCOMP, packet.id()));
                } else {
                    assertThat(packet.type()).as("type of " + packet).isEqualTo(Packet.PUBLISH);
                    messages.add(packet.text().strip());
                    assertMetadata(packet, mqtt, topics);
                    wire.accept(packet);
                }
            }
            wire.quiet();
            assertSubscriptions(wire, topics);
            wire.disconnect();
        }
        assertThat(messages).as(session[1]).isEqualTo(owed);
        assertThat(String.join(" ", released)).as("handshakes that go on").isEqualTo(session[3]);
    }

    private static void assertMetadata(Packet message, Mqtt mqtt, String topics) {
        boolean unreleased = message.text().startsWith("halb");
        assertThat(message.topic()).isEqualTo(topics + (unreleased ? "/halb" : "/regal"));
        assertThat(message.qos()).isEqualTo(message.text().contains("/q1") ? 1 : 2);
        if (mqtt.is5() && !unreleased) {
            assertThat(message.all(Prop.CONTENT_TYPE)).containsExactly("text/plain");
            assertThat(message.all(Prop.RESPONSE_TOPIC)).containsExactly("antwort/ü");
            assertThat(message.all(Prop.CORRELATION_DATA)).containsExactly("010200ff");
            assertThat(message.all(Prop.USER_PROPERTY))
                    .containsExactly(Map.entry("größe", "1"), Map.entry("größe", "2"));
        }
    }

    /** Checks that the session has its three subscriptions, and that new messages are routed to it. */
    private void assertSubscriptions(Wire wire, String topics) throws IOException {
        JsonObject session = new JsonObject(nodes.get(0).get("/api/v1/sessions/" + wire.clientId));
        assertThat(session.getJsonArray("subscriptions"))
                .map(JsonObject.class::cast)
                .map(subscription -> subscription.getString("filter") + " " + subscription.getInteger("qos"))
                .containsExactlyInAnyOrder(topics + "/+ 2", topics + "/# 1", "alle/hinweise 1");
        wire.publish(topics + "/a/b", "new", 1).receive(topics + "/a/b", "new");
    }

    private void assertRetained() throws IOException {
        Map<String, String> owed = new TreeMap<>();
        Release.clients("retained").forEach(topic -> owed.put(topic[1], topic[2]));
        Map<String, String> found = new TreeMap<>();
        InetSocketAddress address =
                new InetSocketAddress("127.0.0.1", nodes.get(0).mqttPort());
        try (Wire wire = new Wire(address, Mqtt.V311, "new", false)) {
            wire.send(new ConnectBytes(Mqtt.V311, "new").bytes()).next(Packet.CONNACK);
            wire.subscribe("zustand/#", 1);
            while (found.size() < owed.size()) {
                Packet packet = wire.next(Packet.PUBLISH);
                found.put(packet.topic(), packet.text().strip());
                wire.accept(packet);
            }
            wire.quiet();
        }
        assertThat(found).isEqualTo(owed);
    }

    /** Whoever of the members comes first may get all that waits for them. */
    private void assertShared() throws IOException {
        List<String> owed = Release.clients("shared").map(message -> message[1]).toList();
        List<String> found = new ArrayList<>();
        try (Wire wire = resume(1, Mqtt.V5, "keep-share-0")) {
            while (found.size() < owed.size()) {
                Packet packet = wire.next(Packet.PUBLISH);
                found.add(packet.text().strip());
                wire.accept(packet);
            }
            wire.quiet();
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(owed);
    }
}
