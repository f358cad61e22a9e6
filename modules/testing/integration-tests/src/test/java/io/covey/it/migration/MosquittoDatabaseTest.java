package io.covey.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.CoveyCommand;
import io.covey.it.Mosquitto;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.SharedNode;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("integrations")
@Timeout(120)
@BesideOthers
@ExtendWith(SharedNode.class)
class MosquittoDatabaseTest {
    private final NodeProcess node;
    private final Path directory;

    MosquittoDatabaseTest(NodeProcess node, @TempDir Path directory) {
        this.node = node;
        this.directory = directory;
    }

    private String covey(int status, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--management", "http://127.0.0.1:" + node.managementPort()));
        return CoveyCommand.run(status, "", all);
    }

    /** Writes a recorded file with another prefix of the same length, so that the tests can share a node. */
    private String renamed(byte[] recorded, String prefix) throws IOException {
        String text = new String(recorded, StandardCharsets.ISO_8859_1)
                .replaceAll(MosquittoFiles.RECORDED_PREFIX + "(?=[-/])", prefix);
        return Files.writeString(directory.resolve(prefix + ".db"), text, StandardCharsets.ISO_8859_1)
                .toString();
    }

    private Wire resume(Mqtt mqtt, String clientId) throws IOException {
        List<Integer> held = clientId.endsWith("-busy") ? List.of(1) : List.of();
        return MosquittoFiles.connect(node.mqttPort(), mqtt, clientId, true).freeingUnknownIds(held);
    }

    @Test
    void clientsContinueWhereTheyLeftMosquitto() throws Exception {
        String file = MosquittoFiles.write(directory, "live", MosquittoFiles.BULK_MESSAGES)
                .toString();
        assertThat(covey(0, "import", file, "--dry-run"))
                .containsPattern("sessions +4 +0 +0 +0")
                .containsPattern("queued messages +1205 ");
        assertThat(covey(0, "clients", "live-")).doesNotContain("live-");

        importAndConsume(file, "live");

        try (Wire bulk = resume(Mqtt.V311, "live-bulk")) {
            for (int i = 0; i < MosquittoFiles.BULK_MESSAGES; i++) {
                bulk.receive("live/bulk", MosquittoFiles.bulkPayload(i), 1);
            }
            bulk.quiet();
        }
    }

    @Test
    void aRecordedFileOfVersion6() throws Exception {
        importAndConsume(renamed(MosquittoFiles.recorded(), "db6"), "db6");
    }

    @Test
    void aFileOfVersion5() throws Exception {
        importAndConsume(renamed(MosquittoFiles.asVersion5(MosquittoFiles.recorded()), "db5"), "db5");
    }

    @Test
    void aFileOfVersion4WithABridge() throws Exception {
        String file = renamed(MosquittoFiles.asOldVersion(MosquittoFiles.recorded(), 4, Long.BYTES), "db4");
        Files.writeString(directory.resolve("mosquitto.conf"), "connection cloud\nlocal_clientid db4-bulk\n");

        assertThat(covey(2, "import", file))
                .contains("db4-bulk: it is one of Mosquitto's bridges", "nothing was imported")
                .containsPattern("queued messages +5 +0 +0 +2");
        assertThat(covey(0, "import", file, "--exclude", "db4-bulk")).contains("messages of excluded sessions: 2");
        try (Wire sleeper = resume(Mqtt.V311, "db4-sleeper")) {
            sleeper.receive("db4/sleeper/\u00E4", "first", 1);
        }
    }

    private void importAndConsume(String file, String prefix) throws Exception {
        assertThat(covey(0, "import", file))
                .containsPattern("sessions +4 +0 +0 +0")
                .containsPattern("retained messages +1 +0");
        try (Wire sleeper = resume(Mqtt.V5, prefix + "-sleeper");
                Wire busy = resume(Mqtt.V311, prefix + "-busy")) {
            Packet first = sleeper.receive(prefix + "/sleeper/\u00E4", "first", 1);
            assertThat(first.number(0x0B, 0)).as("Subscription Identifier").isEqualTo(7);
            assertThat(first.all(0x03)).as("Content Type").containsExactly("text/plain");
            assertThat(first.number(0x02, 0)).as("Message Expiry Interval").isPositive();
            sleeper.receive(prefix + "/sleeper/b", "", 2);
            sleeper.receive(prefix + "/sleeper/c", "unreleased", 2);

            busy.next(Packet.PUBREL, 1); // [MQTT-4.4.0-1]
            List<Packet> resent = List.of(busy.next(Packet.PUBLISH, 2), busy.next(Packet.PUBLISH, 3));
            assertThat(resent).extracting(Packet::text).containsExactly("sent", "unacknowledged");
            assertThat(resent).allMatch(Packet::dup);
            busy.send(busy.make.acknowledge(Packet.PUBCOMP, 1));
            busy.receive(prefix + "/busy", "queued", 1);
            for (Packet message : resent) {
                busy.accept(message);
            }
            // The publisher has missed Mosquitto's PUBREC, and retries.
            busy.send(busy.make.duplicate(prefix + "/sleeper/c", "unreleased", 2, 9))
                    .next(Packet.PUBREC, 9);
            busy.send(busy.make.acknowledge(Packet.PUBREL, 9)).next(Packet.PUBCOMP, 9);
            busy.send(busy.make.publish(prefix + "/sleeper/d", "new", 2, 9)).next(Packet.PUBREC, 9);
            busy.send(busy.make.acknowledge(Packet.PUBREL, 9)).next(Packet.PUBCOMP, 9);
            sleeper.receive(prefix + "/sleeper/d", "new", 2);
            assertThat(sleeper.subscribe(prefix + "/state", 1)
                            .receive(prefix + "/state", "on")
                            .all(0x03))
                    .containsExactly("text/plain");
            busy.retain(prefix + "/state", "", 1);
            sleeper.receive(prefix + "/state", "");

            // Another run restores nothing that the clients have consumed or deleted.
            assertThat(covey(0, "import", file)).containsPattern("sessions +0 +4 +0 +0");
            sleeper.subscribe(prefix + "/state", 1).quiet();
            busy.quiet();
        }
    }

    @Test
    void aDamagedFileAndAConflictImportNothing() throws Exception {
        byte[] recorded = MosquittoFiles.recorded();
        assertThat(covey(2, "import", renamed(Arrays.copyOf(recorded, recorded.length - 1), "cut")))
                .contains("nothing was imported", "truncated");
        assertThat(covey(0, "clients", "cut-")).doesNotContain("cut-");

        String file = renamed(recorded, "own");
        MosquittoFiles.connect(node.mqttPort(), Mqtt.V5, "own-sleeper", false).disconnect();
        assertThat(covey(2, "import", file))
                .contains("the session own-sleeper: the cluster already has", "nothing was imported");
        assertThat(covey(0, "clients", "own-")).doesNotContain("own-busy");

        assertThat(covey(1, "import", file, "--partial", "--exclude", "*-bulk"))
                .containsPattern("sessions +2 +0 +1 +0");
        assertThat(covey(0, "clients", "own-")).contains("own-busy").doesNotContain("own-bulk");
        try (Wire kept = resume(Mqtt.V5, "own-sleeper")) {
            kept.quiet();
        }

        assertThat(covey(2, "import", file, "--exclude", "*-bulk")).containsPattern("sessions +0 +2 +1 +0");
        Waiting.untilDone(
                "the client is offline",
                () -> assertThat(node.isAway("own-sleeper")).isTrue());
        node.delete("/api/v1/sessions/own-sleeper");
        assertThat(covey(0, "import", file, "--exclude", "*-bulk")).containsPattern("sessions +1 +2 +0 +0");
        try (Wire imported = resume(Mqtt.V5, "own-sleeper")) {
            imported.receive("own/sleeper/\u00E4", "first", 1);
        }
    }

    @Test
    void aBridgeDoesNotAcknowledgeForADevice() throws Exception {
        try (Mosquitto old = Mosquitto.start(directory)) {
            node.patch(
                    "/api/v1/configuration",
                    new JsonObject()
                            .put("bridges.old.address", "127.0.0.1:" + old.port())
                            .put("bridges.old.topics", "moving/# out 1")
                            .encode());
            Waiting.untilDone(
                    "the bridge subscribes",
                    () -> assertThat(covey(0, "subscriptions", "moving/nobody")).contains("$bridge/old"));
            JsonObject result = awaitAcknowledgement(new JsonObject().put("topic", "moving/nobody"));
            assertThat(result.getString("outcome")).as(result.encode()).isEqualTo("unknown");
            assertThat(result.getString("reason")).contains("only the bridge $bridge/old");
            assertThat(awaitAcknowledgement(new JsonObject()
                                    .put("topic", "moving/nobody")
                                    .put("clientId", "$bridge/old"))
                            .getString("outcome"))
                    .isEqualTo("acknowledged");

            try (Wire meter = MosquittoFiles.connect(node.mqttPort(), Mqtt.V5, "moving-meter", false)) {
                meter.subscribe("moving/meter", 1);
                var waiting = CompletableFuture.supplyAsync(
                        () -> awaitAcknowledgement(new JsonObject().put("topic", "moving/meter")));
                meter.receive("moving/meter", "read");
                assertThat(waiting.get().getMap())
                        .containsEntry("outcome", "acknowledged")
                        .containsValue("moving-meter");
            }
        } finally {
            node.delete("/api/v1/configuration?key=bridges.old");
        }
    }

    private JsonObject awaitAcknowledgement(JsonObject request) {
        return new JsonObject(node.post(
                "/api/v1/publish/wait",
                request.put("payload", "read").put("timeoutSeconds", 20).encode()));
    }
}
