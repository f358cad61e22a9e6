package io.covey.it;

import java.nio.charset.StandardCharsets;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttActionListener;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;

/** A device with Eclipse Paho's Java client for MQTT 5. */
final class PahoV5Device implements Device, MqttActionListener, MqttCallback {
    private static final long SESSION_SECONDS = 600;

    private final Surroundings around;
    private final MqttAsyncClient client;

    PahoV5Device(Surroundings around) throws MqttException {
        this.around = around;
        client = new MqttAsyncClient(around.uri(), around.name(), new MemoryPersistence());
        client.setCallback(this); // a listener of one subscription is lost in this library (1.2.5)
        MqttConnectionOptions options = new MqttConnectionOptions();
        options.setCleanStart(false);
        options.setSessionExpiryInterval(SESSION_SECONDS);
        options.setWill(around.topic("status"), new MqttMessage(bytes(OFFLINE), 1, true, null));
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
    public void disconnected(MqttDisconnectResponse response) {
        // It wakes up again by and by.
    }

    @Override
    public void mqttErrorOccurred(MqttException fault) {
        throw new IllegalStateException(fault);
    }

    @Override
    public void deliveryComplete(IMqttToken token) {
        // It waits for nothing.
    }

    @Override
    public void connectComplete(boolean reconnect, String uri) {
        // Told to onSuccess, too.
    }

    @Override
    public void authPacketArrived(int reasonCode, MqttProperties properties) {
        throw new IllegalStateException("AUTH that nobody asked for");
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
