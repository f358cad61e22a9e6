package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import io.covey.testkit.LoopbackPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallbackExtended;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.MqttSecurityException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Story S5: devices of a managed cloud come with their habits. They sign instead of sending a password, use Paho's Java client over MQTT 3.1.1 with persistent
 * sessions and automatic reconnects, and expect messages for their own client id without a SUBSCRIBE.
 */
@Timeout(180)
@BesideOthers
class SignedDevicesStoryTest {
    private static final String ACCESS_KEY = "LTAI1";
    private static final String SECRET_KEY = "secretKey1";
    private static final String DEVICE = "GID_group@@@device1";
    private static final String SERVER = "GID_group@@@server";
    private static final int EACH = 20;
    private static final int NOT_AUTHORIZED = 4; // bad user name or password, in the words of MQTT 3.1.1

    private final List<MqttClient> clients = new ArrayList<>();
    private Path data;
    private Path keys;
    private int[] ports;
    private NodeProcess node;

    @BeforeEach
    void start() throws Exception {
        ports = LoopbackPorts.free(1, 2)[0];
        data = NodeProcess.newData("signed");
        keys = Files.writeString(data.resolveSibling(data.getFileName() + ".keys"), ACCESS_KEY + ":" + SECRET_KEY);
        startNode();
    }

    private void startNode() throws Exception {
        node = NodeProcess.start(
                "signed",
                ports[0],
                ports[1],
                data,
                List.of(
                        "auth.signature-file=" + keys,
                        "mqtt.auto-subscribe=+/p2p/%c",
                        "mqtt.subscriptions-per-client=2"));
        node.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        for (MqttClient client : clients) {
            client.setCallback(null);
            if (client.isConnected()) {
                client.disconnectForcibly(0, 100);
            }
            client.close(true);
        }
        node.kill();
    }

    private static String signature(String text) throws Exception {
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(SECRET_KEY.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
        return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** What has arrived at a device, as topic and text. */
    private static final class Inbox implements MqttCallbackExtended {
        private final BlockingQueue<String> arrived = new LinkedBlockingQueue<>();
        private final BlockingQueue<Boolean> connected = new LinkedBlockingQueue<>();

        @Override
        public void connectComplete(boolean reconnect, String server) {
            connected.add(reconnect);
        }

        @Override
        public void connectionLost(Throwable cause) {
            connected.clear();
        }

        @Override
        public void messageArrived(String topic, MqttMessage message) {
            arrived.add(topic + " " + new String(message.getPayload(), StandardCharsets.UTF_8));
        }

        @Override
        public void deliveryComplete(IMqttDeliveryToken token) {}

        private List<String> next(int count) throws InterruptedException {
            List<String> messages = new ArrayList<>();
            while (messages.size() < count) {
                String message = arrived.poll(60, TimeUnit.SECONDS);
                assertThat(message).as("after " + messages).isNotNull();
                messages.add(message);
            }
            return messages;
        }
    }

    /** A client with the options of the samples for that cloud. */
    private MqttClient connect(String clientId, String user, String password, Inbox inbox) throws MqttException {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName(user);
        options.setPassword(password.toCharArray());
        options.setCleanSession(false);
        options.setKeepAliveInterval(90);
        options.setAutomaticReconnect(true);
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        options.setConnectionTimeout(5_000);
        // A blocking publish can return before Paho's callback thread frees its slot, of which there are ten by
        // default.
        options.setMaxInflight(1_000);
        MqttClient client = new MqttClient("tcp://127.0.0.1:" + ports[0], clientId, new MemoryPersistence());
        client.setTimeToWait(30_000);
        client.setCallback(inbox);
        clients.add(client);
        client.connect(options);
        return client;
    }

    private MqttClient connect(String clientId, Inbox inbox) throws Exception {
        return connect(clientId, "Signature|" + ACCESS_KEY + "|post-cn-1", signature(clientId), inbox);
    }

    private static void publish(MqttClient client, String topic) throws MqttException {
        for (int i = 0; i < EACH; i++) {
            client.publish(topic, Integer.toString(i).getBytes(StandardCharsets.UTF_8), 1, false);
        }
    }

    private static List<String> numbered(String topic) {
        List<String> messages = new ArrayList<>();
        for (int i = 0; i < EACH; i++) {
            messages.add(topic + " " + i);
        }
        return messages;
    }

    @Test
    void offlineMessagesComeRightAfterConnackAndPrivateOnesWithoutASubscription() throws Exception {
        MqttClient device = connect(DEVICE, new Inbox());
        device.subscribe("parent/orders", 1);
        device.disconnect();
        MqttClient server = connect(SERVER, new Inbox());
        publish(server, "parent/orders");
        publish(server, "parent/p2p/" + DEVICE);
        publish(server, "parent/p2p/GID_group@@@device2");

        Inbox inbox = new Inbox();
        MqttClient again = connect(DEVICE, ACCESS_KEY, signature("GID_group"), inbox);

        List<String> expected = numbered("parent/orders");
        expected.addAll(numbered("parent/p2p/" + DEVICE));
        assertThat(inbox.next(2 * EACH)).containsExactlyElementsOf(expected);

        // The broker is killed and comes back: Paho connects again by itself, and nothing is subscribed to again.
        again.setCallback(inbox);
        node.kill();
        startNode();
        assertThat(inbox.connected.poll(60, TimeUnit.SECONDS)).isNotNull();
        publish(connect("GID_group@@@server2", new Inbox()), "parent/orders");
        assertThat(inbox.next(EACH)).containsExactlyElementsOf(numbered("parent/orders"));
    }

    @Test
    void aWrongSignatureIsRefusedAndTheLogSaysWhy() throws Exception {
        assertThatThrownBy(() -> connect(DEVICE, ACCESS_KEY, signature("GID_other"), new Inbox()))
                .isInstanceOfSatisfying(
                        MqttSecurityException.class,
                        refused -> assertThat(refused.getReasonCode()).isEqualTo(NOT_AUTHORIZED));

        assertThat(node.log())
                .contains("refused a connection: ", "; clientId='" + DEVICE + "'", "the signature does not match");
        assertThat(node.log()).doesNotContain(SECRET_KEY);
    }

    /** Paho's client for MQTT 5 does not know this reason in a SUBACK, so HiveMQ's client is asked. */
    @Test
    void theFilterBeyondTheLimitIsRefusedWithItsReason() throws Exception {
        Mqtt5BlockingClient client = Mqtt5Client.builder()
                .identifier("GID_group@@@v5")
                .serverHost("127.0.0.1")
                .serverPort(ports[0])
                .simpleAuth()
                .username(ACCESS_KEY)
                .password(signature("GID_group").getBytes(StandardCharsets.UTF_8))
                .applySimpleAuth()
                .buildBlocking();
        client.connect();

        assertThatThrownBy(() -> client.subscribeWith()
                        .addSubscription()
                        .topicFilter("a")
                        .applySubscription()
                        .addSubscription()
                        .topicFilter("b")
                        .applySubscription()
                        .addSubscription()
                        .topicFilter("c")
                        .applySubscription()
                        .send())
                .isInstanceOfSatisfying(
                        Mqtt5SubAckException.class,
                        refused -> assertThat(refused.getMqttMessage().getReasonCodes())
                                .containsExactly(
                                        Mqtt5SubAckReasonCode.GRANTED_QOS_2,
                                        Mqtt5SubAckReasonCode.GRANTED_QOS_2,
                                        Mqtt5SubAckReasonCode.QUOTA_EXCEEDED));
        client.disconnect();
    }
}
