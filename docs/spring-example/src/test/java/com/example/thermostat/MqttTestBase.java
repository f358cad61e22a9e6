package com.example.thermostat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.embedded.CoveyExtension;
import java.time.Duration;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
abstract class MqttTestBase {
    @RegisterExtension
    static final CoveyExtension COVEY = CoveyExtension.shared();

    @DynamicPropertySource
    static void brokerProperties(DynamicPropertyRegistry registry) {
        registry.add("mqtt.url", () -> COVEY.broker().uri());
    }

    static void publish(String topic, String payload) throws MqttException {
        COVEY.broker().awaitSubscriber(topic, Duration.ofSeconds(10));
        try (MqttClient client = new MqttClient(COVEY.broker().uri(), MqttClient.generateClientId(), null)) {
            client.connect();
            client.publish(topic, payload.getBytes(UTF_8), 1, false);
            client.disconnect();
        }
    }
}
