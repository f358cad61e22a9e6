package com.example.thermostat;

import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;

/** Shares its application context, and so its connection to the broker, with {@link ReadingsTest}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LatestReadingTest extends MqttTestBase {
    @Autowired
    Readings readings;

    @Test
    void keepsTheLatestTemperature() throws Exception {
        publish("rooms/cellar", "12.0");
        publish("rooms/cellar", "12.5");
        await().until(() -> readings.latest("rooms/cellar"), "12.5"::equals);
    }
}
