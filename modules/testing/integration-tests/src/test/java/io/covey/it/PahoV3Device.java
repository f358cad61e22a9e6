package io.covey.it;

import java.nio.charset.StandardCharsets;
import org.eclipse.paho.client.mqttv3.IMqttActionListener;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.IMqttToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** A device with Eclipse Paho's Java client for MQTT 3.1.1. */
final class PahoV3Device implements Device, IMqttActionListener, MqttCallback {
    private final Surroundings around;
    private final MqttAsyncClient client;

    PahoV3Device(Surroundings around) throws MqttException {
        this.around = around;
        client = new MqttAsyncClient(around.uri(), around.name(), new MemoryPersistence());
        client.setCallback(this); // what waits in the session comes before a listener of a subscription is there
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(false);
        options.setWill(around.topic("status"), bytes(OFFLINE), 1, true);
        client.connect(options, null, this);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void onSuccess(IMqttToken connected) {
        try {
            client.publish(around.topic("status"), bytes(ONLINE), 1, true);
            client.subscribe(around.topic("do"), 1);
            client.publish(around.topic("do"), bytes(SELF_TEST), 1, false);
            for (int qos = 0; qos <= 2; qos++) {
                client.publish(around.topic("picture/" + qos), around.picture(), qos, false);
            }
        } catch (MqttException fault) {
            throw new IllegalStateException(fault);
        }
    }

    @Override
    public void onFailure(IMqttToken token, Throwable cause) {
        throw new IllegalStateException(cause);
    }

    @Override
    public void messageArrived(String topic, MqttMessage order) throws MqttException {
        client.publish(around.topic("done"), order.getPayload(), 1, false);
    }

    @Override
    public void connectionLost(Throwable cause) {
        // It wakes up again by and by.
    }

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {
        // It waits for nothing.
    }

    @Override
    public void close() {
        try {
            if (client.isConnected()) {
                client.disconnectForcibly(0, 0, false);
            }
            client.close(true);
        } catch (MqttException fault) {
            throw new IllegalStateException(fault);
        }
    }
}
