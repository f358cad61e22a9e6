package io.covey.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.covey.it.Authority;
import io.covey.it.AxeCore;
import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;

/** The dashboard's listings and forms, on one node of a cluster whose clients use the others. */
@Timeout(120)
@BesideOthers
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("integrations")
class ConsoleTest {
    private static final int BANNED = 0x8A;

    /** Withholds the next list of clients from the page until {@code releaseResponse()} is called. */
    private static final String DELAY_NEXT_CLIENT_LIST = """
            const original = window.fetch;
            window.fetch = async (url, options) => {
              if (!url.startsWith('api/v1/clients?')) {
                return original(url, options);
              }
              window.fetch = original;
              const response = await original(url, options);
              await new Promise((resolve) => window.releaseResponse = resolve);
              return response;
            };
            """;

    @TempDir
    static Path directory;

    private static ClusterProcesses cluster;
    private static DashboardBrowser browser;

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        Authority authority = new Authority(directory);
        authority.sign("server", "/CN=broker", "DNS:mqtt.example");
        cluster = ClusterProcesses.start(
                3,
                List.of(
                        "listeners.secure.type=tls",
                        "listeners.secure.port=0",
                        "listeners.secure.certificate-file=" + authority.file("server.crt"),
                        "listeners.secure.key-file=" + authority.file("server.key")));
        browser = DashboardBrowser.open(cluster.node(0), "en-US");
    }

    @AfterAll
    static void stop() {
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

    private static JsonObject get(String path) {
        return new JsonObject(cluster.node(0).get("/api/v1/" + path));
    }

    private static List<JsonObject> list(String path, String field) {
        return get(path).getJsonArray(field).stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    private static List<String> texts(String selector) {
        return browser.driver.findElements(By.cssSelector(selector)).stream()
                .map(WebElement::getText)
                .toList();
    }

    private static void submit() {
        browser.find("dialog form button.main").click();
    }

    private static void submitAndClose() {
        submit();
        browser.awaitText("Applied on all nodes");
        browser.named("Close").click();
    }

    @Test
    @Order(1) // its retained message must precede the counting, which any visit to the tree starts
    void theTreeMergesLiveAndRetainedTopicsAndComparesValues() throws Exception {
        try (Probe second = cluster.probe(1, Mqtt.V5);
                Probe third = cluster.probe(2, Mqtt.V5)) {
            Wire one = second.client("one").retain("plant/hall/door", "closed", 1);
            browser.go("topics?topic=plant%2Fhall%2Fair");
            browser.awaitText("Counting since");
            browser.awaitText("closed");

            one.publish("plant/hall/air", "{\"id\":12345678901234567890,\"temp\":-3.5}", 1);
            browser.awaitText("\"id\": 12345678901234567890,");
            third.client("other").publish("plant/hall/air", "{\"id\":12345678901234567890,\"temp\":4}", 1);

            browser.awaitText("\"temp\": 4");
            assertThat(texts(".diff .removed")).singleElement().asString().contains("\"temp\": -3.5");
            assertThat(texts(".diff .added")).singleElement().asString().contains("\"temp\": 4");
            browser.find(".selection .plot canvas");
            browser.awaitText("1 retained · 2 messages");
            assertThat(get("topics?prefix=plant").getString("error")).contains("prefix must end with /");
        }
    }

    @Test
    void anUnpluggedDeviceIsFoundBySubstringWithItsWillAndHistory() throws Exception {
        try (Probe probe = cluster.probe(1, Mqtt.V5)) {
            String topic = "zigbee2mqtt/Kitchen/state";
            Wire device = probe.accepted(probe.connect("plug").will(topic, "Offline", 1, false))
                    .retain("config/kitchen", "stored", 1);
            browser.go("topics");
            browser.awaitText("Counting since");
            device.publish(topic, "Booting", 1).publish(topic, "Online", 1).close();

            browser.type("Topic contains", "kitchen");
            browser.named("config/kitchen");
            browser.named(topic).click();
            browser.find(".recent li:nth-child(3)");
            assertThat(texts(".recent code")).containsExactly("Offline", "Online", "Booting");
            assertThat(list("topics/values?topic=" + topic, "values")).hasSize(2);

            browser.find(".recent li:nth-child(3) button").click();
            browser.driver.setPermission("clipboard-read", "granted");
            browser.named("Copy payload").click();
            browser.awaitText("Copied");
            assertThat(browser.driver.executeScript("return navigator.clipboard.readText()"))
                    .isEqualTo("Booting");
            browser.named("Hex").click();
            browser.awaitText("42 6f 6f 74 69 6e 67");
        }
    }

    @Test
    void theTreeHasTheSystemTopicsOfOneNodeAndDoesNotOfferToChangeThem() {
        browser.go("topics?topic=%24SYS%2Fbroker%2Fversion");
        browser.find(".branch.selected");
        browser.named("Copy payload");

        assertThat(texts(".selection button")).doesNotContain("Publish");
        assertThat(list("topics/values?topic=$SYS/broker/version", "values")).hasSize(1);
        assertThat(get("topics/search?contains=$sys&limit=1").getBoolean("more"))
                .isTrue();
    }

    @Test
    void deletingABranchKeepsItsSiblings() throws Exception {
        try (Probe probe = cluster.probe(2, Mqtt.V5)) {
            probe.client("publisher")
                    .retain("old/a/x", "m", 1)
                    .retain("old/a/y/z", "m", 1)
                    .retain("old/ab", "m", 1);
            browser.go("topics?topic=old%2Fa");
            browser.named("Delete retained messages").click();
            browser.awaitText("This deletes 2 retained messages");
            browser.find("dialog button.main").click();
            browser.awaitText("Deleted 2 retained messages");
            browser.named("Close").click();

            assertThat(list("retained?filter=old/%23", "messages"))
                    .extracting(each -> each.getString("topic"))
                    .containsExactly("old/ab");
        }
    }

    @Test
    void aClientsPageCountsItsMessages() throws Exception {
        try (Probe probe = cluster.probe(2, Mqtt.V5)) {
            Wire counted = probe.client("counted")
                    .publish("count/out", "m", 1)
                    .publish("count/out", "m", 1)
                    .subscribe("count/in", 1);
            probe.client("publisher").publish("count/in", "m", 1);
            counted.accept(counted.receive("count/in", "m"));

            browser.go("client?id=" + probe.id("counted"));
            browser.awaitText("2 published, 1 received");
            assertThat(get("clients/nobody/counters").getBoolean("connected")).isFalse();
        }
    }

    @Test
    void theConfigurationStartsWithChangesAndLinksToItsSections() {
        browser.go("configuration");
        assertThat(browser.find(".settings").getText())
                .startsWith("Changed settings")
                .contains("listeners.secure.type");
        browser.named("Storage").click();
        browser.find(".sections a[aria-current][href*=storage]");
        assertThat(texts(".settings h2")).containsExactly("Storage");
    }

    @Test
    void theMenuFitsALaptopScreen() {
        browser.go("refusals");
        browser.settled();
        WebElement longest = browser.find("#menu a[aria-current]");
        assertThat(longest.getDomProperty("scrollHeight")).isEqualTo(longest.getDomProperty("clientHeight"));
        // A screen of 768 pixels, less the browser's toolbars.
        browser.driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 1366, "height", 650, "deviceScaleFactor", 1, "mobile", false));
        try {
            assertThat(browser.find("#menu").getDomProperty("scrollHeight")).isEqualTo("650");
        } finally {
            browser.driver.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        }
    }

    @Test
    void axeFindsNoAccessibilityViolations() throws Exception {
        try (Probe probe = cluster.probe(1, Mqtt.V5)) {
            probe.client("lamp").subscribe("axe/set", 1).retain("axe/lamp", "on", 1);
            List<String> violations = new ArrayList<>();
            // The long lists are filtered, because axe-core's time grows with the number of rows.
            String pages = """
                    overview node clients?clientId=lamp client?id=%s refusals topics?topic=axe/lamp traffic
                    retained?contains=axe delayed subscriptions groups receivers?topic=axe/set messages bridges sinks
                    sources
                    users acl bans tokens listeners backup configuration?search=queue changes
                    """.formatted(probe.id("lamp"));
            for (String page : pages.strip().split("\\s+", -1)) {
                browser.go(page);
                browser.settled();
                AxeCore.violations(browser.driver).forEach(each -> violations.add(page + ": " + each));
            }
            assertThat(violations).isEmpty();
        }
    }

    @Test
    void theFastestGrowingPublisherIsFoundAndBanned() throws Exception {
        try (Probe probe = cluster.probe(2, Mqtt.V5)) {
            Wire flooder = probe.client("flooder");
            for (int i = 0; i < 200; i++) {
                flooder.publish("flood/x", "m", 1);
            }
            browser.go("traffic?order=growth");
            browser.awaitText("flood/x");
            assertThat(texts("tbody tr:first-child td:first-child")).containsExactly("flood/x", probe.id("flooder"));

            browser.named("Ban").click();
            submitAndClose();
            probe.send(probe.connect("flooder")).connectRefused(BANNED);
        }
    }

    @Test
    void clientsAreCountedSortedAndSelected() throws Exception {
        try (Probe probe = cluster.probe(1, Mqtt.V5)) {
            Wire publisher = probe.client("publisher");
            for (int i = 0; i < 60; i++) {
                probe.accepted(probe.connect("meter" + i).persistent())
                        .subscribe("meters/" + i, 1)
                        .disconnect();
            }
            publisher.publish("meters/59", "m", 1).publish("meters/59", "m", 1).publish("meters/7", "m", 1);
            assertThat(get("clients?listener=tcp&clientId=meter&sort=queue&descending=true&limit=1")
                            .encode())
                    .contains(probe.id("meter59"), "\"total\":60", "\"complete\":true");

            browser.go("clients?clientId=meter");
            browser.awaitText("60 clients");
            assertThat(browser.text()).doesNotContain("Delete session");
            browser.named("Queue").click();
            browser.awaitText("Queue ↓");
            assertThat(texts("tbody td:nth-child(2)")).startsWith(probe.id("meter59"), probe.id("meter7"));
            browser.find("tbody tr:nth-child(1) input").click();
            browser.find("tbody tr:nth-child(2) input").click();
            browser.named("Delete session").click();
            submit();
            browser.awaitText("58 clients");
            assertThat(list("clients?clientId=meter&queued=true", "clients")).isEmpty();

            browser.go("clients?clientId=meter1");
            Waiting.until(
                    "another filter has cleared the selection",
                    () -> browser.driver
                            .findElements(By.cssSelector(".selected-rows"))
                            .isEmpty());
        }
    }

    @Test
    void aChangeDuringAPollRefreshesTheList() throws Exception {
        try (Probe probe = cluster.probe(1, Mqtt.V5)) {
            for (int i = 0; i < 3; i++) {
                probe.accepted(probe.connect("valve" + i).persistent()).disconnect();
            }
            browser.go("clients?clientId=valve");
            browser.awaitText("3 clients");
            browser.find("tbody tr:nth-child(1) input").click();
            browser.named("Delete session").click();
            browser.driver.executeScript(DELAY_NEXT_CLIENT_LIST);
            Waiting.until(
                    "a poll is in flight",
                    () -> Boolean.TRUE.equals(browser.driver.executeScript("return 'releaseResponse' in window")));

            submit();
            browser.find("dialog .notice.good");
            browser.driver.executeScript("releaseResponse()");
            browser.awaitText("2 clients");
            browser.find("dialog .notice ~ button.main").click();
            browser.find(".selected-rows > button.quiet").click();
        }
    }

    @Test
    void subscriptionsAndTheBacklogsOfGroupsAreListed() throws Exception {
        try (Probe probe = cluster.probe(2, Mqtt.V5)) {
            probe.accepted(probe.connect("worker").persistent())
                    .subscribe("$share/pool/jobs/#", 1)
                    .disconnect();
            probe.client("viewer")
                    .subscribe("jobs/done", 0)
                    .publish("jobs/1", "m", 1)
                    .publish("jobs/2", "m", 1);

            assertThat(list("subscriptions/all?contains=jobs", "subscriptions"))
                    .extracting(each -> each.getString("filter"), each -> each.getString("clientId"))
                    .containsExactly(
                            tuple("$share/pool/jobs/#", probe.id("worker")), tuple("jobs/done", probe.id("viewer")));
            browser.go("groups");
            browser.awaitText("0 of 1 connected");
            browser.awaitText("2 (");
            browser.named("0 of 1 connected").click();
            browser.awaitText("1 matching subscription.");
        }
    }

    @Test
    void theOldestRetainedMessagesComeFirstInTheWholeCluster() throws Exception {
        try (Probe probe = cluster.probe(1, Mqtt.V5)) {
            Wire publisher = probe.client("publisher").retain("states/zzz", "stale", 1);
            Probe.elapse(50);
            for (int i = 0; i < 120; i++) {
                publisher.retain("states/" + i, "fresh", 1);
            }
            browser.go("retained?filter=states%2F%23");
            browser.awaitText("Show more");
            assertThat(texts("tbody td:first-child")).hasSize(100).startsWith("states/zzz");

            browser.go("topics?topic=states%2Fzzz");
            browser.awaitText("121 retained");
            assertThat(browser.find(".branch.selected").getText()).contains("zzz", "stale");
        }
    }

    @Test
    void aCertificateIsListedOnceForAllNodes() {
        browser.go("listeners");
        browser.awaitText("mqtt.example");
        assertThat(texts("table[aria-label=Certificates] tbody tr"))
                .singleElement()
                .asString()
                .contains("CN=broker", "node1, node2, node3");
        browser.named("node2").click();
        browser.awaitText("Owned partitions");
        assertThat(list("listeners", "listeners"))
                .hasSize(6)
                .noneMatch(each -> each.encode().contains(":0\""));
    }

    @Test
    void aSinkIsCreatedEditedAndRemoved() throws Exception {
        browser.go("sinks");
        browser.named("Add a sink").click();
        browser.type("Name", "copy");
        browser.find("dialog option[value=republish]").click();
        browser.type("Topics", "source/#");
        browser.type("Target topic", "${typo}");
        browser.named("Test connection").click();
        browser.awaitText("never has a value");
        browser.type("Target topic", "first");
        submitAndClose();
        browser.named("copy").click();
        browser.named("Pause");
        assertThat(texts("button")).doesNotContain("Resume");
        browser.named("Edit").click();
        browser.type("Target topic", "second");
        browser.named("Test connection").click();
        browser.awaitText("The test passed");
        submitAndClose();

        try (Probe probe = cluster.probe(2, Mqtt.V5)) {
            Wire subscriber = probe.client("subscriber").subscribe("second", 1);
            probe.client("publisher").publish("source/a", "m", 1);
            subscriber.accept(subscriber.receive("second", "m"));
        }
        browser.named("Remove").click();
        submitAndClose();
        browser.awaitText("No sinks are configured");
    }

    @Test
    void editingABridgeKeepsItsPasswordAndItsNameIsNotReused() throws InterruptedException {
        browser.go("bridges");
        addBridge();
        submitAndClose();
        browser.named("Edit").click();
        browser.type("User", "edge");
        submitAndClose();
        assertThat(cluster.node(0).get("/api/v1/export")).contains("edge", "s3cret-word", "a/# out 1; b/# in 1");

        addBridge();
        submit();
        browser.awaitText("The name cloud is in use");
        browser.named("Cancel").click();
        browser.named("Remove").click();
        submit();
        Waiting.until("the bridge is removed", () -> list("bridges", "bridges").isEmpty());
        browser.awaitPoll("/api/v1/bridges"); // its response lacks the row that owns the dialog
        browser.awaitText("Applied on all nodes");
        browser.named("Close").click();
        browser.awaitText("No bridges are configured");
    }

    @Test
    @Order(Integer.MAX_VALUE) // kills a node
    void theRetainedStoreCorrectsTheTreeAfterANodeFails() throws Exception {
        browser.go("topics?topic=tele%2Fdeleted");
        browser.awaitText("Counting since");
        try (Probe first = cluster.probe(0, Mqtt.V5);
                Probe third = cluster.probe(2, Mqtt.V5)) {
            first.client("before")
                    .retain("tele/changed", "Online", 1)
                    .retain("tele/deleted", "Online", 1)
                    .retain("tele/live", "Stored", 1)
                    .publish("tele/live", "Live", 1)
                    .retain("tele/same", "Same", 1);
            Probe.elapse(100);
            third.client("after").retain("tele/changed", "Offline", 1).retain("tele/deleted", "", 1);
        }
        cluster.node(2).kill();
        browser.awaitText("This message is no longer retained");
        for (String path : List.of("topics?prefix=tele/", "topics/search?contains=tele/")) {
            Waiting.until(
                    "all partitions respond",
                    () -> JsonObject.of("nodes", List.of("node3"), "partitions", 0)
                            .equals(get(path).getJsonObject("missing")));
            assertThat(get(path).encode()).contains("Offline", "Live", "Same").doesNotContain("Online", "Stored");
        }
        assertThat(list("topics/values?topic=tele/changed", "values"))
                .extracting(each -> each.getString("payload"))
                .containsExactly("Online", "Offline");
        assertThat(list("topics/values?topic=tele/same", "values")).hasSize(1);
    }

    private static void addBridge() {
        browser.named("Add a bridge").click();
        browser.type("Name", "cloud");
        browser.type("Remote broker", "127.0.0.1:" + cluster.node(1).mqttPort());
        browser.type("Topics", "a/# out 1\nb/# in 1");
        browser.type("User", "first");
        browser.type("Password", "s3cret-word");
    }
}
