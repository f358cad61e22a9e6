package io.covey.it.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mosquitto;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands for a bridge's dead letters, against a real Mosquitto. */
@Timeout(180)
@BesideOthers
class BridgeDeadLettersTest {
    private static final String PATH = "/api/v1/bridges/hub/dead-letters";

    @TempDir
    Path directory;

    private final int[] ports = LoopbackPorts.free(2);

    @Test
    void deadLettersAreListedReplayedAndPurgedLikeThoseOfASink() throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]);
        try (Mosquitto mosquitto = Mosquitto.start(directory, "message_size_limit 10");
                Probe probe = new Probe(new ProbeTarget(address, address, true), Mqtt.V5)) {
            NodeProcess node = NodeProcess.start(
                    "letters",
                    ports[0],
                    ports[1],
                    List.of("bridges.hub.address=127.0.0.1:" + mosquitto.port(), "bridges.hub.topics=x/# out 1"));
            try {
                node.awaitReady();
                Wire publisher = probe.client("p");
                for (int i = 0; i < 250; i++) {
                    publisher.publish("x/" + i, "longer than the limit", 1);
                }
                awaitCounts(node, 0, 250);
                assertThat(node.get(PATH + "?limit=1"))
                        .contains("\"x/0\"", "longer than the limit", "failedAt", "bridges.hub")
                        .doesNotContain("x/1");

                mosquitto.stop(); // the replayed messages stay in the bridge's queue
                String outdated = new JsonObject(covey("--purge", "--dry-run", "--json"))
                        .getJsonObject("effect")
                        .getString("confirm");
                assertThat(covey("--replay", "--limit=230")).contains("230 dead letters replayed");
                awaitCounts(node, 230, 20);
                assertThat(node.delete(PATH + "?confirm=" + outdated)).contains("other ones than in the dry run");
                assertThat(node.delete("/api/v1/sessions?match=*")).contains("\"ended\" : 0");
                node.post("/api/v1/clients/actions?clientId=*&state=offline", "{\"action\": \"end\"}");
                node.post("/api/v1/clients/actions?clientId=hub", "{\"action\": \"purge\"}");
                awaitCounts(node, 230, 20);
                String token = new JsonObject(covey("--purge", "--dry-run", "--json"))
                        .getJsonObject("effect")
                        .getString("confirm");
                assertThat(covey("--purge", "--confirm", token)).contains("20 dead letters purged");
                assertThat(node.get(PATH)).doesNotContain("x/");
                assertIdIsReserved(address, "$bridge/removed/dead-letters");
            } finally {
                node.kill();
            }
        }
    }

    @Test
    void anInvalidIncomingMessageBecomesADeadLetter() throws Exception {
        try (Mosquitto mosquitto = Mosquitto.start(directory)) {
            InetSocketAddress remote = new InetSocketAddress(InetAddress.getLoopbackAddress(), mosquitto.port());
            NodeProcess node = NodeProcess.start(
                    "invalid",
                    ports[0],
                    ports[1],
                    List.of(
                            "bridges.hub.address=127.0.0.1:" + mosquitto.port(),
                            "bridges.hub.topics=y/# in 1",
                            "validations.lamps.topics=y/#",
                            "validations.lamps.condition=payload = 'on'"));
            try (Probe probe = new Probe(new ProbeTarget(remote, remote, true), Mqtt.V5)) {
                node.awaitReady();
                Wire publisher = probe.client("p");
                Waiting.atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                    publisher.publish("y/1", "broken", 1); // until the bridge has subscribed
                    assertThat(node.get("/api/v1/dead-letters/invalid.messages"))
                            .contains("\"y/1\"", "broken", "lamps", "failedAt");
                });
            } finally {
                node.kill();
            }
        }
    }

    private static void awaitCounts(NodeProcess node, int queued, int deadLetters) {
        Waiting.atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(node.get("/api/v1/bridges").replace(" ", ""))
                        .containsPattern("\"queued\":" + queued + "\\b")
                        .containsPattern("\"deadLetters\":" + deadLetters + "\\b"));
    }

    private static void assertIdIsReserved(InetSocketAddress address, String clientId) throws IOException {
        try (Wire wire = new Wire(address, Mqtt.V5, clientId, false)) {
            wire.send(new ConnectBytes(Mqtt.V5, clientId).bytes());
            assertThat(wire.next(Packet.CONNACK).code()).isEqualTo(0x85);
        }
    }

    private String covey(String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("bridges", "hub", "--management=http://127.0.0.1:" + ports[1]));
        command.addAll(List.of(options));
        return CoveyCommand.run(0, "", command);
    }
}
