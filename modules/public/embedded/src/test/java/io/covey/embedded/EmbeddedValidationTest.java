package io.covey.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Test;

/** The relocated JSON Schema library finds its meta-schemas, messages and date parser. */
class EmbeddedValidationTest {
    @Test
    void anInvalidMessageIsDropped() throws Exception {
        BlockingQueue<String> topics = new LinkedBlockingQueue<>();
        try (Covey broker = Covey.start(options("{\"format\":\"date-time\"}"));
                MqttClient client = new MqttClient(broker.uri(), "clock", null)) {
            client.connect();
            client.subscribe("#", (topic, message) -> topics.add(topic));
            client.publish("bad", "\"noon\"".getBytes(UTF_8), 1, false);
            client.publish("good", "\"2024-02-29T12:00:00Z\"".getBytes(UTF_8), 1, false);
            assertThat(topics.poll(30, TimeUnit.SECONDS)).isEqualTo("good");
            client.disconnect();
        }
    }

    @Test
    void anInvalidSchemaStopsTheStart() {
        assertThatThrownBy(() -> Covey.start(options("{\"required\":1}")).close())
                .hasMessageContaining("/required: integer found, array expected");
    }

    @Test
    void aConditionCallsAPluginsFunctionAndFailsClosed() throws Exception {
        BlockingQueue<String> topics = new LinkedBlockingQueue<>();
        CoveyOptions options = new CoveyOptions()
                .plugin(
                        "math",
                        context -> context.registerFunction(
                                "divides_ten", 1, 1, arguments -> 10 % arguments.integer(0) == 0))
                .set("validations.divisor.topics", "#")
                .set("validations.divisor.condition", "divides_ten(payload.n)");
        try (Covey broker = Covey.start(options);
                MqttClient client = new MqttClient(broker.uri(), "counter", null)) {
            client.connect();
            client.subscribe("#", (topic, message) -> topics.add(topic));
            client.publish("throws", "{\"n\":0}".getBytes(UTF_8), 1, false);
            client.publish("false", "{\"n\":3}".getBytes(UTF_8), 1, false);
            client.publish("true", "{\"n\":5}".getBytes(UTF_8), 1, false);
            assertThat(topics.poll(30, TimeUnit.SECONDS)).isEqualTo("true");
            client.disconnect();
        }
    }

    private static CoveyOptions options(String schema) {
        return new CoveyOptions().set("validations.time.topics", "#").set("validations.time.schema", schema);
    }
}
