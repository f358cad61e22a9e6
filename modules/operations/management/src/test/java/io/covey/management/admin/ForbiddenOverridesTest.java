package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ForbiddenOverridesTest {
    private final TestAdministration node = new TestAdministration();

    @BeforeEach
    void start() throws Exception {
        node.start("management.allow-overrides=false", "mqtt.connections=7");
        node.send(200, "GET /export"); // loads the stored state
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void neitherAChangeNorAnImportOverridesAKey() throws Exception {
        assertThat(node.send(409, "PATCH /configuration {'log.level': 'info', 'mqtt.connections': '9'}")
                        .encode())
                .contains("mqtt.connections: cannot be overridden", "management.allow-overrides");
        node.send(409, "POST /import {'settings': {'mqtt.connections': '9'}}");

        assertThat(node.effective().text("mqtt.connections")).isEqualTo("7");
    }

    @Test
    void logLevelCanStillBeOverriddenAndReset() throws Exception {
        node.send(200, "PATCH /configuration {'log.level': 'debug'}");
        assertThat(node.effective().text("log.level")).isEqualTo("debug");

        node.send(200, "DELETE /configuration?key=log.level");
        assertThat(node.effective().text("log.level")).isEqualTo("info");
    }
}
