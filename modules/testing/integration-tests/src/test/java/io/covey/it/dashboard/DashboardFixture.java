package io.covey.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Two nodes with a tenant, and a browser on the first, for all tests of a class. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DashboardFixture {
    ClusterProcesses cluster;
    NodeProcess node;
    DashboardBrowser browser;

    @BeforeAll
    void start() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        cluster = ClusterProcesses.start(
                2,
                List.of(
                        "auth.allow-anonymous=true",
                        "access.rules=allow all #; allow subscribe $share/mail/#",
                        "listeners.acme.type=tcp",
                        "listeners.acme.port=0",
                        "listeners.acme.tenant=acme"));
        node = cluster.node(0);
        browser = DashboardBrowser.open(node, "en-US");
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void noScriptFailed() {
        assertThat(browser.complaints()).allMatch(each -> each.contains("Failed to load resource"));
    }

    JsonObject get(String path) {
        return new JsonObject(node.get("/api/v1/" + path));
    }

    void publish(String topic, String payload, boolean retain) {
        node.post(
                "/api/v1/publish",
                JsonObject.of("topic", topic, "payload", payload, "qos", 1, "retain", retain)
                        .encode());
    }

    void submit() {
        browser.find("dialog form button.main").click();
    }

    void closeAfter(String text) {
        browser.awaitText(text);
        browser.named("Close").click();
    }
}
