package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Withheld messages of three times a node's space block no publisher. The oldest are dropped, and that is reported. */
@Tag("memory")
@Timeout(300)
@BesideOthers
class WithheldFloodTest {
    private static final int MESSAGES = 6_000;
    private static final String PADDING = " " + "x".repeat(32_000);

    private static void setRules(NodeProcess node, String rules) {
        assertThat(node.patch(
                        "/api/v1/configuration",
                        JsonObject.of("access.rules", rules).encode()))
                .doesNotContain("error");
    }

    @ParameterizedTest
    @ValueSource(strings = {"storage.max-size=64MiB", "storage.spill=false mqtt.memory-limit=64MiB"})
    void theNewestSurviveInOrder(String settings) throws Exception {
        int[] ports = LoopbackPorts.free(2);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]);
        NodeProcess node = NodeProcess.start("withheld", ports[0], ports[1], List.of(settings.split(" ")));
        try (Probe probe = new Probe(new ProbeTarget(address, address, false), Mqtt.V5)) {
            node.awaitReady();
            Wire reader = probe.accepted(probe.connect("reader").persistent()).subscribe("plant/#", 1);
            setRules(node, "deny subscribe plant/secret; allow all");

            Wire shop = probe.client("shop");
            for (int i = 0; i < MESSAGES; i++) {
                shop.publish("plant/secret", i + PADDING, 1);
                if (i % 100 == 0) {
                    shop.publish("plant/open", "open", 1);
                    reader.receive("plant/open", "open");
                }
            }
            setRules(node, "allow all");

            int received = 0;
            for (int last = -1; last < MESSAGES - 1; received++) {
                Packet message = reader.next(Packet.PUBLISH);
                int number = Integer.parseInt(message.text().replace(PADDING, ""));
                assertThat(number).isGreaterThan(last);
                last = number;
                reader.accept(message);
            }
            int dropped = MESSAGES - received;
            assertThat(dropped).isBetween(MESSAGES / 2, MESSAGES - 100);
            Waiting.untilDone("the drops are reported", () -> {
                assertThat(NodeMetrics.of(node).sum("mqtt_messages_dropped_total"))
                        .isEqualTo(dropped);
                assertThat(node.log()).contains("withheld_full");
            });
        } finally {
            node.kill();
        }
    }
}
