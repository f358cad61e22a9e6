package com.example.thermostat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Subscribes at the broker in the property {@code mqtt.url}, and keeps the latest temperature of each topic. */
@Component
class Readings implements DisposableBean {
    private final Map<String, String> latest = new ConcurrentHashMap<>();
    private final MqttClient client;

    Readings(@Value("${mqtt.url}") String url) throws MqttException {
        // With a fixed client id, cached test contexts would take over each other's connection.
        client = new MqttClient(url, MqttClient.generateClientId(), null);
        client.connect();
        client.subscribe("rooms/+", 1, (topic, message) -> latest.put(topic, new String(message.getPayload(), UTF_8)));
    }

    String latest(String topic) {
        return latest.get(topic);
    }

    @Override
    public void destroy() throws MqttException {
        client.disconnect();
        client.close();
    }
}
