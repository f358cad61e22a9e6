package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import io.covey.it.ScriptDevice;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The statements of Sparkplug 3.0 about MQTT servers, with Eclipse Tahu's JavaScript client as the edge node. */
@Timeout(240)
@BesideOthers
@Tag("integrations")
class SparkplugTest {
    private static final String NODE_BIRTH = "spBv1.0/plant/NBIRTH/line-1";
    private static final String DEVICE_BIRTH = "spBv1.0/plant/DBIRTH/line-1/press";
    private static final String CERTIFICATES = "$sparkplug/certificates/";

    private record Received(String topic, MqttMessage message) {}

    private static BlockingQueue<Received> subscribe(MqttClient client, String filter) throws Exception {
        BlockingQueue<Received> received = new LinkedBlockingQueue<>();
        client.subscribe(filter, 1, (topic, message) -> received.add(new Received(topic, message)));
        return received;
    }

    @Test
    void theLatestBirthsOfAnEdgeNodeAreRetainedAndDecoded() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        Path modules =
                ExternalTools.npmPackage("sparkplug-client@3.2.4", "tahu").resolve("node_modules");
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start("sparkplug", ports[0], ports[1], List.of("mqtt.sparkplug-aware=true"));
        Process edge = null;
        try (MqttClient host = new MqttClient(node.uri(), "host", new MemoryPersistence())) {
            node.awaitReady();
            host.connect();
            BlockingQueue<Received> live = subscribe(host, "spBv1.0/plant/+/#");
            ProcessBuilder program = new ProcessBuilder(
                    "node", ScriptDevice.resource("sparkplug/edge-node.cjs").toString(), node.uri());
            program.environment().put("NODE_PATH", modules.toString());
            edge = program.redirectErrorStream(true)
                    .redirectOutput(modules.resolveSibling("edge.log").toFile())
                    .start();

            // [tck-id-conformance-mqtt-qos0]
            assertThat(Waiting.take(live, 2)).extracting(Received::topic).containsExactly(NODE_BIRTH, DEVICE_BIRTH);
            host.publish("spBv1.0/plant/NCMD/line-1", new byte[] {8, 1}, 0, false);
            List<Received> latest = Waiting.take(live, 3).subList(1, 3);
            edge.destroyForcibly();
            // [tck-id-conformance-mqtt-will-messages]
            assertThat(Waiting.take(live, 1).get(0).topic()).isEqualTo("spBv1.0/plant/NDEATH/line-1");

            // [tck-id-conformance-mqtt-aware-store] [tck-id-conformance-mqtt-retained]
            // [tck-id-conformance-mqtt-aware-nbirth-mqtt-topic] [tck-id-conformance-mqtt-aware-nbirth-mqtt-retain]
            // [tck-id-conformance-mqtt-aware-dbirth-mqtt-topic] [tck-id-conformance-mqtt-aware-dbirth-mqtt-retain]
            for (Received birth : latest) {
                MqttMessage certificate = Waiting.take(subscribe(host, CERTIFICATES + birth.topic()), 1)
                        .get(0)
                        .message();
                assertThat(certificate.isRetained()).isTrue();
                assertThat(certificate.getPayload()).isEqualTo(birth.message().getPayload());
            }
            assertThat(new JsonObject(node.get("/api/v1/retained?filter=spBv1.0/%23")).getJsonArray("messages"))
                    .isEmpty();
            host.disconnect();
            assertDecoded(node);
        } finally {
            if (edge != null) {
                edge.destroyForcibly();
            }
            node.kill();
        }
    }

    private static void assertDecoded(NodeProcess node) throws Exception {
        try (DashboardBrowser browser = DashboardBrowser.open(node, "en-US")) {
            browser.go("topics?topic=" + CERTIFICATES + DEVICE_BIRTH);
            browser.awaitText("\"births\": 2,");
            assertThat(browser.find(".diff").getText())
                    .contains("\"offset\": -7,", "\"oil/temperature\": 21.1,", "\"running\": true,", "车间", "80.5")
                    .contains("2023-11-14T22:13:20Z");
        }
    }
}
