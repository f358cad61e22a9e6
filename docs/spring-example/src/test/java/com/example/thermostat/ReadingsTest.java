package com.example.thermostat;

import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

class ReadingsTest extends MqttTestBase {
    @Test
    void recordsATemperature(@Autowired Readings readings) throws Exception {
        publish("rooms/kitchen", "21.5");
        await().until(() -> readings.latest("rooms/kitchen"), "21.5"::equals);
    }
}
