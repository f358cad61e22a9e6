package io.covey.it.recipe;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.covey.it.NodeImage;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the Testcontainers recipe of docs/guides/integrate/embedding.md. */
@Tag("packaging")
@Timeout(420)
class CoveyContainerTest {
    @Test
    void aClientConnectsAsSoonAsTheContainerHasStarted() throws Exception {
        String image = NodeImage.name();

        try (CoveyContainer broker = new CoveyContainer(image)) {
            broker.start();
            try (MqttClient client = new MqttClient(broker.uri(), "device", null)) {
                client.connect();
                assertTrue(client.isConnected());
                client.disconnect();
            }
        }
    }
}
