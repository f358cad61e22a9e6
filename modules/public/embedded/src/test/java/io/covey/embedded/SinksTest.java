package io.covey.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules and HTTP sinks work with the relocated libraries. The Kafka client is not in the jar. */
@Tag("slow")
class SinksTest {
    @Test
    void aRuleFeedsAWebhook() throws Exception {
        BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        webhook.start();
        CoveyOptions options = new CoveyOptions()
                .set("sinks.hook.type", "http")
                .set("sinks.hook.sql", "SELECT payload.temp AS temp FROM \"plant/#\" WHERE regex_match(clientid, '^p')")
                .set(
                        "sinks.hook.url",
                        "http://127.0.0.1:" + webhook.getAddress().getPort());
        try (Covey broker = Covey.start(options);
                MqttClient client = new MqttClient(broker.uri(), "pump", null)) {
            client.connect();
            client.publish("plant/1", "{\"temp\":91.5}".getBytes(UTF_8), 1, false);
            client.disconnect();
            assertThat(bodies.poll(30, SECONDS)).isEqualTo("{\"temp\":91.5}");
        } finally {
            webhook.stop(0);
        }
    }

    @Test
    void aRuleDecodesCborAndProtobuf() throws Exception {
        CoveyOptions options = new CoveyOptions()
                .set("sinks.copy.type", "republish")
                .set("sinks.copy.topic", "out")
                .set("sinks.copy.sql", "SELECT spb_decode(cbor_decode(payload)) AS p FROM \"in\"");
        BlockingQueue<String> rows = new LinkedBlockingQueue<>();
        try (Covey broker = Covey.start(options);
                MqttClient client = new MqttClient(broker.uri(), "pump", null)) {
            client.connect();
            client.subscribe("out", 1, (topic, message) -> rows.add(new String(message.getPayload(), UTF_8)));
            client.publish("in", new byte[] {0x42, 8, 1}, 1, false);
            String row = rows.poll(30, SECONDS);
            client.disconnect();
            assertThat(row).isEqualTo("{\"p\":{\"timestamp\":1,\"metrics\":[]}}");
        }
    }

    @Test
    void aKafkaSinkNamesTheMissingLibrary() {
        CoveyOptions options = new CoveyOptions()
                .set("sinks.archive.type", "kafka")
                .set("sinks.archive.topics", "#")
                .set("sinks.archive.servers", "localhost")
                .set("sinks.archive.topic", "plant");
        assertThatThrownBy(() -> Covey.start(options).close())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("org.apache.kafka:kafka-clients on the class path");
    }
}
