package io.covey.it;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** HiveMQ's client for MQTT 5 with a User Name. Remembers the topics of what it receives. */
public final class NamedClient implements AutoCloseable {
    public static final String PASSWORD = "not a secret";
    private static final long SESSION_SECONDS = 600;

    private final Mqtt5BlockingClient mqtt;
    private final BlockingQueue<String> topics = new LinkedBlockingQueue<>();

    private NamedClient(int port, String clientId) {
        mqtt = MqttClient.builder()
                .useMqttVersion5()
                .identifier(clientId)
                .serverHost("127.0.0.1")
                .serverPort(port)
                .buildBlocking();
        mqtt.toAsync()
                .publishes(
                        MqttGlobalPublishFilter.ALL,
                        message -> topics.add(message.getTopic().toString()));
    }

    /** Writes a password file for these users, as Mosquitto's mosquitto_passwd does. */
    public static Path passwords(Path file, String... users) throws Exception {
        StringBuilder lines = new StringBuilder();
        byte[] salt = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12};
        MessageDigest digest = MessageDigest.getInstance("SHA-512");
        digest.update(PASSWORD.getBytes(StandardCharsets.UTF_8));
        String hash = Base64.getEncoder().encodeToString(digest.digest(salt));
        for (String user : users) {
            lines.append(user)
                    .append(":$6$")
                    .append(Base64.getEncoder().encodeToString(salt))
                    .append('$')
                    .append(hash)
                    .append('\n');
        }
        return Files.writeString(file, lines);
    }

    /**
     * Connects a client.
     *
     * @param user its User Name, or null for none
     * @param persistent whether its session outlives the connection, and goes on if there is one
     */
    public static NamedClient connect(int port, String clientId, @Nullable String user, boolean persistent) {
        NamedClient client = new NamedClient(port, clientId);
        var connect = client.mqtt
                .connectWith()
                .cleanStart(!persistent)
                .sessionExpiryInterval(persistent ? SESSION_SECONDS : 0);
        (user == null
                        ? connect
                        : connect.simpleAuth()
                                .username(user)
                                .password(PASSWORD.getBytes(StandardCharsets.UTF_8))
                                .applySimpleAuth())
                .send();
        return client;
    }

    /** Subscribes at QoS 1. Returns whether the broker grants it; throws where it says anything but Not authorized. */
    public boolean subscribe(String filter) {
        try {
            mqtt.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
            return true;
        } catch (Mqtt5SubAckException refused) {
            if (!refused.getMqttMessage().getReasonCodes().equals(List.of(Mqtt5SubAckReasonCode.NOT_AUTHORIZED))) {
                throw refused;
            }
            return false;
        }
    }

    /** Publishes at QoS 1. Returns whether the broker takes it; throws where it says anything but Not authorized. */
    public boolean publish(String topic, boolean retained) {
        try {
            mqtt.publishWith()
                    .topic(topic)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .retain(retained)
                    .payload(new byte[] {'x'})
                    .send();
            return true;
        } catch (Mqtt5PubAckException refused) {
            if (refused.getMqttMessage().getReasonCode() != Mqtt5PubAckReasonCode.NOT_AUTHORIZED) {
                throw refused;
            }
            return false;
        }
    }

    /** The topics of what comes, up to this one, which is left out. */
    public List<String> topicsUntil(String last) throws InterruptedException {
        List<String> taken = new ArrayList<>();
        while (true) {
            List<String> next = Waiting.take(topics, 1);
            if (next.isEmpty()) {
                throw new AssertionError("no message of " + last + " after " + taken);
            }
            if (next.get(0).equals(last)) {
                return taken;
            }
            taken.add(next.get(0));
        }
    }

    @Override
    public void close() {
        mqtt.disconnect();
    }
}
