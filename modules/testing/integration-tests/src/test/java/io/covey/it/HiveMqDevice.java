package io.covey.it;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A device with HiveMQ's Java client. */
final class HiveMqDevice implements Device {
    private static final long FAREWELL_MILLIS_MAX = 500;

    private final Surroundings around;
    private final Mqtt3AsyncClient client;

    HiveMqDevice(Surroundings around) {
        this.around = around;
        client = Mqtt3Client.builder()
                .identifier(around.name())
                .serverHost(around.host())
                .serverPort(around.port())
                .buildAsync();
        client.publishes(MqttGlobalPublishFilter.ALL, order -> publish("done", order.getPayloadAsBytes(), 1, false));
        var unused = client.connectWith()
                .cleanSession(false)
                .willPublish()
                .topic(around.topic("status"))
                .payload(OFFLINE.getBytes(StandardCharsets.UTF_8))
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .applyWillPublish()
                .send()
                .thenRun(this::begin);
    }

    private void begin() {
        publish("status", ONLINE.getBytes(StandardCharsets.UTF_8), 1, true);
        // This library sends what is published before a SUBSCRIBE that it was given earlier: the test waits for SUBACK.
        var unused = client.subscribeWith()
                .topicFilter(around.topic("do"))
                .qos(MqttQos.AT_LEAST_ONCE)
                .send()
                .thenRun(() -> publish("do", SELF_TEST.getBytes(StandardCharsets.UTF_8), 1, false));
        for (int qos = 0; qos <= 2; qos++) {
            publish("picture/" + qos, around.picture(), qos, false);
        }
    }

    private void publish(String part, byte[] payload, int qos, boolean retained) {
        var unused = client.publishWith()
                .topic(around.topic(part))
                .payload(payload)
                .qos(Objects.requireNonNull(MqttQos.fromCode(qos)))
                .retain(retained)
                .send();
    }

    @Override
    public void close() {
        client.disconnect()
                .orTimeout(FAREWELL_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .exceptionally(nobodyHearsIt -> null)
                .join();
    }
}
