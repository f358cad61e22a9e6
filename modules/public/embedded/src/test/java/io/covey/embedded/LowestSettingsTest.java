package io.covey.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the lowest number that docs/reference/configuration.md allows for any key about clients, a node starts, and a client gets its messages one by one. */
@Tag("slow")
class LowestSettingsTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Pattern NUMBER = Pattern.compile(
            "(?m)^\\| `((?:mqtt|batch)\\.[a-z.-]+)` \\|[^|]*\\|[^|]*\\| a whole number from (\\d+) to ");

    /** A second is shorter than a busy machine may take for this test's messages. */
    private static final List<String> OF_TIME = List.of("mqtt.message-expiry.max", "mqtt.connect-timeout");

    /** Paho waits for most of the time that it takes to connect. */
    private static final int AT_ONCE = 8;

    private static final class Reader implements MqttCallback {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @Override
        public void messageArrived(String topic, MqttMessage message) {
            received.add(message.toString());
        }

        @Override
        public void connectionLost(Throwable cause) {
            received.add(String.valueOf(cause));
        }

        @Override
        public void deliveryComplete(IMqttDeliveryToken token) {}

        void receive(Covey broker, String payload) throws Exception {
            MqttConnectOptions persistent = new MqttConnectOptions();
            persistent.setCleanSession(false);
            try (MqttClient client = new MqttClient(broker.uri(), "r", null)) {
                client.setTimeToWait(LONG.toMillis());
                // Before it connects: Paho does not acknowledge what comes while nobody listens.
                client.setCallback(this);
                client.connect(persistent);
                client.subscribe("t", 1);
                String last;
                do {
                    last = received.poll(LONG.toSeconds(), TimeUnit.SECONDS);
                    assertThat(last).as("what comes before '%s'", payload).isNotNull();
                } while (!last.equals(payload));
                client.disconnect();
            }
        }
    }

    private static void publish(Covey broker, String payload) throws MqttException {
        try (MqttClient publisher = new MqttClient(broker.uri(), "p", null)) {
            publisher.setTimeToWait(LONG.toMillis());
            publisher.connect();
            publisher.publish("t", payload.getBytes(UTF_8), 1, true);
            publisher.disconnect();
        }
    }

    private static String getMessages(String key, String value) throws Exception {
        try (Covey broker = Covey.start(new CoveyOptions().set(key, value))) {
            Reader reader = new Reader();
            publish(broker, "retained");
            reader.receive(broker, "retained");
            publish(broker, "while away");
            reader.receive(broker, "while away");
            return key;
        }
    }

    @Test
    void aClientGetsItsMessages() throws Exception {
        Path reference = Path.of(System.getProperty("covey.root"), "docs/reference/configuration.md");
        Map<String, Future<String>> messages = new LinkedHashMap<>();
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            NUMBER.matcher(Files.readString(reference)).results().forEach(found -> {
                String key = found.group(1);
                if (!OF_TIME.contains(key)) {
                    messages.put(key + "=" + found.group(2), threads.submit(() -> getMessages(key, found.group(2))));
                }
            });
            assertThat(messages).hasSizeGreaterThan(40);
            messages.forEach((setting, got) -> assertThat(got).as(setting).succeedsWithin(LONG.multipliedBy(5)));
        } finally {
            threads.shutdownNow();
        }
    }
}
