package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import io.covey.it.Device.Surroundings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A day of ordinary devices, each with another client library: they wake up, send pictures, obey, move to another network and node while the node still
 * takes their old connection for alive, and lose their power at night. Their owner watches at the second node.
 *
 * <p>Runs alone: together with another class, its browser and device processes can starve the nodes of CPU for longer than their lease.
 */
@Timeout(180)
@Tag("integrations")
class DeviceDayTest {
    private static final int PICTURE_BYTES = 300_000;

    private static ReadmeCluster cluster;

    @BeforeAll
    static void startNodes() throws IOException, InterruptedException {
        cluster = new ReadmeCluster();
        cluster.awaitReady();
    }

    @AfterAll
    static void stopNodes() throws IOException {
        cluster.close();
    }

    /** Who owns a device: sees all that it says, and tells it what to do. */
    private static final class Owner implements AutoCloseable {
        private final Surroundings device;
        private final Mqtt3BlockingClient client;
        private final List<Mqtt3Publish> seen = new CopyOnWriteArrayList<>();

        Owner(Surroundings device, int port, String topic) {
            this.device = device;
            client = Mqtt3Client.builder()
                    .identifier("owner-of-" + device.name() + "-" + port + topic.length())
                    .serverHost("localhost")
                    .serverPort(port)
                    .buildBlocking();
            client.toAsync().publishes(MqttGlobalPublishFilter.ALL, seen::add);
            client.connect();
            client.subscribeWith()
                    .topicFilter(device.topic(topic))
                    .qos(MqttQos.EXACTLY_ONCE)
                    .send();
        }

        void order(String order) {
            client.publishWith()
                    .topic(device.topic("do"))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(order.getBytes(StandardCharsets.UTF_8))
                    .send();
        }

        /** What was seen until now. */
        void forget() {
            seen.clear();
        }

        List<byte[]> payloads(String part) {
            return seen.stream()
                    .filter(message -> message.getTopic().toString().equals(device.topic(part)))
                    .map(Mqtt3Publish::getPayloadAsBytes)
                    .toList();
        }

        List<String> texts(String part) {
            return payloads(part).stream()
                    .map(payload -> new String(payload, StandardCharsets.UTF_8))
                    .toList();
        }

        /** Waits until the device has said all of this, in this order; what it says may come twice at QoS 1. */
        void await(String part, String... texts) throws InterruptedException {
            Waiting.untilDone(
                    device.name() + " " + part, () -> assertThat(texts(part)).containsSubsequence(texts));
        }

        void awaitPictures() throws InterruptedException {
            for (int qos = 0; qos <= 2; qos++) {
                String part = "picture/" + qos;
                Waiting.until(device.name() + " " + part, () -> !payloads(part).isEmpty());
                assertThat(payloads(part)).allMatch(picture -> java.util.Arrays.equals(picture, device.picture()));
            }
            assertThat(payloads("picture/2")).hasSize(1);
        }

        @Override
        public void close() {
            client.disconnect();
        }
    }

    private static Surroundings in(DeviceNetwork network, DeviceMake make) {
        byte[] picture = new byte[PICTURE_BYTES];
        new Random(make.ordinal()).nextBytes(picture);
        String name = make.name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new Surroundings("127.0.0.1", network.port(), name, picture);
    }

    private static DeviceNetwork network(String address, DeviceMake make, int node) throws IOException {
        return new DeviceNetwork(address, make.overWebSocket ? cluster.webSocketPort(node) : cluster.mqttPort(node));
    }

    /** What whoever asks now is told, at any node. */
    private static void assertStatus(String status, Surroundings device) throws InterruptedException {
        for (int node = 0; node < 2; node++) {
            try (Owner newcomer = new Owner(device, cluster.mqttPort(node), "status")) {
                newcomer.await("status", status);
                assertThat(newcomer.texts("status")).containsExactly(status);
            }
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("try") // a device acts by itself
    void aDay(DeviceMake make) throws Exception {
        try (DeviceNetwork home = network("127.0.0.1", make, 0);
                DeviceNetwork away = network("127.0.0.2", make, 1);
                Owner owner = new Owner(in(home, make), cluster.mqttPort(1), "#")) {
            Surroundings morning = in(home, make);
            try (Device device = make.wake(morning)) {
                owner.await("status", Device.ONLINE);
                owner.await("done", Device.SELF_TEST);
                owner.awaitPictures();
                owner.order("light on");
                owner.await("done", "light on");
                home.leave();
            }
            owner.forget();
            owner.order("light off");
            owner.order("door shut");

            Surroundings evening = in(away, make);
            try (Device device = make.wake(evening)) {
                owner.await("done", "light off", "door shut", Device.SELF_TEST);
                owner.awaitPictures();
                // The will of the morning's connection must not outlast what the device has said since.
                assertStatus(Device.ONLINE, evening);
                away.fail();
                owner.await("status", Device.ONLINE, Device.OFFLINE);
            }
            assertStatus(Device.OFFLINE, evening);
        }
    }
}
