package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bridges to a real Mosquitto that rejects messages or is down, as the operator sees them. */
@Timeout(180)
@BesideOthers
@Tag("integrations")
class BridgeRejectionsTest {
    private static final String DEAD_LETTERS = "/api/v1/clients/%24bridge%2Fhub%2Fdead-letters";

    @TempDir
    Path directory;

    private final int[] ports = LoopbackPorts.free(3);
    private NodeProcess node;

    @AfterEach
    void kill() throws Exception {
        if (node != null) {
            node.kill();
        }
    }

    private static Probe at(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return new Probe(new ProbeTarget(address, address, true), Mqtt.V5);
    }

    private void start(int remotePort, String... more) throws Exception {
        List<String> settings =
                new ArrayList<>(List.of("bridges.hub.address=127.0.0.1:" + remotePort, "bridges.hub.topics=x/# out 1"));
        settings.addAll(List.of(more));
        node = NodeProcess.start("rejected", ports[0], ports[1], settings);
        node.awaitReady();
    }

    /** Over MQTT 5.0 Mosquitto responds with 0x95, which is no code of PUBACK; over 3.1.1 it closes the connection. */
    @ParameterizedTest
    @CsvSource({"5, message_size_limit 200, too_large", "3.1.1, max_packet_size 200, unacknowledged"})
    void aMessageThatIsTooLargeIsDeadLetteredAndReplayed(String protocol, String limit, String reason)
            throws Exception {
        String large = "l".repeat(300);
        try (Mosquitto mosquitto = Mosquitto.start(directory, limit);
                Probe here = at(ports[0]);
                Probe there = at(mosquitto.port())) {
            start(mosquitto.port(), "bridges.hub.protocol=" + protocol, "bridges.hub.retry-max=1");
            Wire reader = there.client("reader").subscribe("x/#", 1);
            here.client("p").publish("x/large", large, 1).publish("x/a", "1", 1).publish("x/a", "2", 1);
            Waiting.until(
                    "it is dead-lettered",
                    () -> node.get("/metrics").contains("covey_bridge_dead_letters{bridge=\"hub\"} 1.0"));
            reader.receive("x/a", "1");
            reader.receive("x/a", "2");
            reader.quiet();
            assertThat(node.log())
                    .contains("dead-letter queue; name=hub topic=x/large qos=1 payloadBytes=300 reason=" + reason);
            assertThat(node.get(DEAD_LETTERS + "/queue")).contains("x/large");

            // The replay waits in the bridge's queue until a Mosquitto without the limit is there.
            mosquitto.stop();
            Waiting.until(
                    "the bridge is down",
                    () -> node.get("/metrics").contains("covey_bridge_connected{bridge=\"hub\"} 0.0"));
            node.post(DEAD_LETTERS + "/actions", "{\"action\":\"move\",\"to\":\"$bridge/hub\"}");
            node.freeze();
            Path configuration = directory.resolve("mosquitto.conf");
            Files.writeString(configuration, Files.readString(configuration).replace(limit, ""));
            mosquitto.restart();
            Wire second = there.client("second").subscribe("x/#", 1);
            node.thaw();
            Waiting.until(
                    "the bridge is back",
                    () -> node.get("/metrics").contains("covey_bridge_connected{bridge=\"hub\"} 1.0"));
            second.receive("x/large", large);
        }
    }

    @Test
    void aBridgeThatHasNeverConnectedQueuesFromReadyOnAndIsAFinding() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        start(ports[2], "bridges.hub.queue-messages=3", "mqtt.queue.overflow=drop-newest");
        try (Probe here = at(ports[0])) {
            Wire publisher = here.client("p").publish("x/a", "first", 1);
            assertThat(node.get("/api/v1/clients/%24bridge%2Fhub/queue")).contains("first");
            Waiting.until(
                    "the queue is shown", () -> node.get("/api/v1/bridges").contains("\"queued\" : 1"));
            for (int i = 0; i < 9; i++) {
                publisher.publish("x/a", "more", 1);
            }
        }
        Waiting.until("the drops are shown", () -> node.get("/api/v1/bridges").contains("\"dropped\" : 7"));
        try (DashboardBrowser browser = DashboardBrowser.open(node, "en-US")) {
            browser.go("overview");
            browser.awaitText("Bridge hub is not connected");
            browser.awaitText("Bridge hub has dropped messages");
            assertThat(browser.text()).doesNotContain("Cluster healthy");
        }
        assertThat(node.log()).contains("bridges.hub.queue-messages");
    }
}
