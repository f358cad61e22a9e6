package io.covey.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class CoveyTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final CountDownLatch lost = new CountDownLatch(1);

    private MqttClient client(String uri, String id) throws MqttException {
        MqttClient client = new MqttClient(uri, id, null);
        client.setTimeToWait(LONG.toMillis());
        client.setCallback(new MqttCallback() {
            @Override
            public void connectionLost(Throwable cause) {
                lost.countDown();
            }

            @Override
            public void messageArrived(String topic, MqttMessage message) {
                received.add(topic + " " + message);
            }

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {}
        });
        return client;
    }

    private static MqttConnectOptions persistent() {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(false);
        return options;
    }

    private String next() throws InterruptedException {
        return received.poll(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    private static void publish(Covey broker, String topic, String payload, boolean retained) throws MqttException {
        try (MqttClient publisher = new MqttClient(broker.uri(), "publisher", null)) {
            publisher.connect();
            publisher.publish(topic, payload.getBytes(UTF_8), 1, retained);
            publisher.disconnect();
        }
    }

    @Test
    void severalRunAtOnceAndKnowNothingOfEachOther() throws Exception {
        List<CompletableFuture<Covey>> starting = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            starting.add(CompletableFuture.supplyAsync(Covey::start));
        }
        List<Covey> brokers = starting.stream().map(CompletableFuture::join).toList();
        try {
            assertThat(brokers.stream().map(Covey::port).distinct()).hasSize(4);
            for (Covey broker : brokers) {
                publish(broker, "name", "broker " + broker.port(), true);
            }
            for (Covey broker : brokers) {
                try (MqttClient reader = client(broker.uri(), "reader")) {
                    reader.connect();
                    reader.subscribe("#", 1);
                    assertThat(next()).isEqualTo("name broker " + broker.port());
                    reader.disconnect();
                }
            }
        } finally {
            brokers.forEach(Covey::close);
        }
    }

    @Test
    void isReachedOverIpv4AndOverTheNameOfLocalhost() throws IOException {
        try (Covey broker = Covey.start();
                Socket byAddress = new Socket("127.0.0.1", broker.port());
                Socket byName = new Socket(InetAddress.getByName("localhost"), broker.port())) {
            assertThat(byAddress.isConnected() && byName.isConnected()).isTrue();
            assertThat(broker.uri()).isEqualTo("tcp://localhost:" + broker.port());
        }
    }

    @Test
    void aRestartKeepsPortSessionsAndRetainedMessages() throws Exception {
        try (Covey broker = Covey.start();
                MqttClient reader = client(broker.uri(), "reader")) {
            int port = broker.port();
            reader.connect(persistent());
            reader.subscribe("orders/#", 1);
            reader.disconnect();
            publish(broker, "orders/1", "one", false);
            publish(broker, "state", "on", true);

            broker.stop();
            assertThatThrownBy(() -> new Socket("localhost", port).close()).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> broker.disconnect("reader")).hasMessageContaining("stopped");
            broker.restart();

            assertThat(broker.port()).isEqualTo(port);
            publish(broker, "orders/2", "two", false);
            reader.connect(persistent());
            assertThat(next()).isEqualTo("orders/1 one");
            assertThat(next()).isEqualTo("orders/2 two");
            reader.subscribe("state", 1);
            assertThat(next()).isEqualTo("state on");
            reader.disconnect();
        }
    }

    @Test
    void aResetForgetsEverythingButThePort() throws Exception {
        try (Covey broker = Covey.start();
                MqttClient reader = client(broker.uri(), "reader")) {
            int port = broker.port();
            reader.connect(persistent());
            reader.subscribe("#", 1);
            reader.disconnect();
            publish(broker, "old", "1", true);

            broker.reset();

            assertThat(broker.port()).isEqualTo(port);
            publish(broker, "new", "2", false);
            assertThat(reader.connectWithResult(persistent()).getSessionPresent())
                    .isFalse();
            reader.subscribe("#", 1);
            publish(broker, "new", "3", false);
            assertThat(next()).isEqualTo("new 3");
            reader.disconnect();
        }
    }

    @Test
    void breaksAConnectionAsANetworkDoes() throws Exception {
        try (Covey broker = Covey.start();
                MqttClient observer = client(broker.uri(), "observer");
                MqttClient device = client(broker.uri(), "device")) {
            observer.connect();
            observer.subscribe("gone/#", 1);
            MqttConnectOptions withWill = new MqttConnectOptions();
            withWill.setWill("gone/device", "bye".getBytes(UTF_8), 1, false);
            device.connect(withWill);

            broker.disconnect("device");

            assertThat(lost.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(next()).isEqualTo("gone/device bye");
            assertThatThrownBy(() -> broker.disconnect("device"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("no client 'device' is connected; connected clients: [observer]");
            device.connect();
            device.disconnect();
            observer.disconnect();
        }
    }

    @Test
    void waitsForASubscriber() throws Exception {
        try (Covey broker = Covey.start();
                MqttClient reader = client(broker.uri(), "reader")) {
            assertThatThrownBy(() -> broker.awaitSubscriber("a/b", Duration.ofMillis(20)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("no client subscribed to 'a/b' within 20 ms; connected clients: []");
            reader.connect();
            CompletableFuture<Void> waiting = CompletableFuture.runAsync(() -> broker.awaitSubscriber("a/b", LONG));
            reader.subscribe("a/+", 0);
            waiting.get(LONG.toSeconds(), TimeUnit.SECONDS);
            assertThatThrownBy(() -> broker.awaitSubscriber("b", Duration.ZERO))
                    .hasMessageContaining("connected clients: [reader]");
            reader.disconnect();
        }
    }

    @Test
    void servesWebSocketsBesideTcp() throws Exception {
        CoveyOptions options = new CoveyOptions().set("listeners.web.type", "websocket");
        try (Covey broker = Covey.start(options);
                MqttClient client = client("ws://localhost:" + broker.port("web"), "browser")) {
            client.connect();
            client.subscribe("#", 1);
            publish(broker, "from", "tcp", false);
            assertThat(next()).isEqualTo("from tcp");
            client.disconnect();
            assertThatThrownBy(() -> broker.port("wed"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("'wed'")
                    .hasMessageContaining("web");
        }
    }

    @Test
    void servesWebSocketsInsteadOfTcp() throws Exception {
        CoveyOptions options = new CoveyOptions().set("listeners.tcp.type", "websocket");
        try (Covey broker = Covey.start(options);
                MqttClient client = client(broker.uri(), "browser")) {
            assertThat(broker.uri()).startsWith("ws://");
            client.connect();
            client.disconnect();
        }
    }

    @Test
    void letsUsersPublishWhatTheAccessRulesAllow() throws Exception {
        CoveyOptions options = new CoveyOptions()
                .user("anna", "secret")
                .user("ben", "other")
                .set("auth.allow-anonymous", true)
                .set(
                        "access.rules",
                        "allow user anna publish private/#; deny publish private/#; allow publish #; allow subscribe #");
        try (Covey broker = Covey.start(options);
                MqttClient reader = client(broker.uri(), "reader");
                MqttClient writer = client(broker.uri(), "writer")) {
            reader.connect();
            reader.subscribe("#", 1);
            for (String user : List.of("ben", "anna")) {
                MqttConnectOptions credentials = new MqttConnectOptions();
                credentials.setUserName(user);
                credentials.setPassword((user.equals("anna") ? "secret" : "other").toCharArray());
                writer.connect(credentials);
                int qos = user.equals("anna") ? 1 : 0; // a denial at QoS 1 would close the connection
                writer.publish("private/of", user.getBytes(UTF_8), qos, false);
                writer.disconnect();
            }
            assertThat(next()).isEqualTo("private/of anna");
            reader.disconnect();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mqtt.max-packet-sise | 5     | the nearest known key is 'mqtt.max-packet-size'",
                "mqtt.max-packet-size | large | mqtt.max-packet-size: 'large' (from the options of the embedded broker)",
                "cluster.enabled      | true  | cluster.enabled: not allowed in an embedded broker, since it runs standalone",
                "storage.durability   | fsync | since it keeps everything in memory",
                "listeners.tcp.host   | 0.0.0.0 | is reachable from other machines",
            })
    void saysWhatIsWrongWithAnOption(String key, String value, String message) {
        CoveyOptions options = new CoveyOptions().set(key, value);
        assertThatThrownBy(() -> Covey.start(options))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void saysThatAPortIsInUse() {
        try (Covey first = Covey.start()) {
            CoveyOptions same = new CoveyOptions().set("listeners.tcp.port", first.port());
            assertThatThrownBy(() -> Covey.start(same))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(String.valueOf(first.port()));
        }
    }

    @Test
    void mayBeClosedTwice() {
        Covey broker = Covey.start();
        broker.close();
        broker.close();
        assertThatThrownBy(() -> broker.awaitSubscriber("a", Duration.ZERO)).hasMessageContaining("stopped");
        assertThatThrownBy(broker::restart).hasMessageContaining("closed");
    }
}
