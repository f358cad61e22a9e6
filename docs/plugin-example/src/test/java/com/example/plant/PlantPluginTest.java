package com.example.plant;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.covey.embedded.Covey;
import io.covey.embedded.CoveyOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class PlantPluginTest {
    @TempDir
    Path output;

    @Test
    void writesConvertedReadingsToAFile() throws Exception {
        try (Covey broker = start();
                MqttClient client = new MqttClient(broker.uri(), "pump", null)) {
            client.connect(credentials("s3cret"));
            client.publish("plant/pump/temp", "{\"celsius\": 22.5}".getBytes(UTF_8), 1, false);
            client.disconnect();

            Path file = output.resolve("readings.log");
            while (!Files.exists(file) || Files.size(file) == 0) {
                Thread.sleep(10);
            }
            String json = Files.readAllLines(file).get(0).split(" ", 2)[1];
            assertEquals("{\"clientid\":\"pump\",\"temp\":72.5}", json);
        }
    }

    @Test
    void refusesAWrongToken() throws Exception {
        try (Covey broker = start();
                MqttClient client = new MqttClient(broker.uri(), "pump", null)) {
            MqttException refusal = assertThrows(MqttException.class, () -> client.connect(credentials("wrong")));
            assertEquals(MqttException.REASON_CODE_FAILED_AUTHENTICATION, refusal.getReasonCode());
        }
    }

    private Covey start() {
        return Covey.start(new CoveyOptions()
                // Loads the packaged plugin as a node does. In an IDE, pass new PlantPlugin() instead.
                .plugin("plant", Path.of("target/plugin"))
                .set("plugins.plant.options.token", "s3cret")
                .set("plugins.plant.options.output", output.toString())
                .set("auth.plugins", "plant")
                .set("sinks.readings.type", "plugin")
                .set("sinks.readings.plugin", "plant/file")
                .set("sinks.readings.sql", "SELECT clientid, fahrenheit(payload.celsius) AS temp FROM \"plant/#\""));
    }

    private static MqttConnectOptions credentials(String token) {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName("device");
        options.setPassword(token.toCharArray());
        return options;
    }
}
