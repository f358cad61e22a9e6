package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** The dashboard of a real node in a real browser, as somebody uses it who has read nothing. */
@Timeout(120)
@BesideOthers
class DashboardTest {
    private static final List<String> PAGES = List.of(
            "overview",
            "clients",
            "client?id=meter",
            "refusals",
            "node",
            "topics?topic=home%2Flamp",
            "traffic",
            "subscriptions",
            "groups",
            "delayed",
            "recall",
            "listeners",
            "backup",
            "retained",
            "receivers?topic=home%2Flamp",
            "messages",
            "bridges",
            "sinks",
            "sources",
            "users",
            "acl",
            "bans",
            "tokens",
            "configuration",
            "changes");

    /** Client ids that try to be more than text. */
    private static final List<String> STRANGE_IDS =
            List.of("<img src=x onerror=alert(1)>", "\u202Egnp.exe", "a/b%2Fc?d#e&f", "{{1+1}}${1}", "车间 温度计");

    @TempDir
    static Path directory;

    private static NodeProcess node;
    private static DashboardBrowser browser;

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        Path users = directory.resolve("users");
        // The password is "secret"; made by mosquitto_passwd.
        Files.writeString(
                users,
                "anna:$7$101$jjZ4j/vNQb/JqT6z$0/dCcnrH2R3qxdA7tsUpxxYaQJMnYEhKlIj6y5DkkyqshYFKUVTagDvctvzafj5vHSiMSEikobVWgYhh3Lm5dg==\n");
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start(
                "dashboard",
                ports[0],
                ports[1],
                List.of(
                        "auth.password-file=" + users,
                        "auth.allow-anonymous=true",
                        "access.allow-without-rules=true",
                        "validations.lamp.topics=home/lamp",
                        "validations.lamp.condition=payload = 'on'"));
        node.awaitReady();
        browser = DashboardBrowser.open(node, "en-US");
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.kill();
        }
    }

    @AfterEach
    void nothingWasAskedOfOthers() {
        browser.width(1280);
        assertThat(browser.foreignRequests()).isEmpty();
    }

    /** Stops polling a client that is about to vanish. Its 404 would show in the console that a later test checks. */
    private static void leaveClientPage() {
        browser.go("overview");
        browser.driver.navigate().refresh();
        browser.settled();
    }

    private static MqttClient client(String clientId) throws MqttException {
        return new MqttClient(node.uri(), clientId, new MemoryPersistence());
    }

    private static MqttConnectOptions as(String user, String password) {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName(user);
        options.setPassword(password.toCharArray());
        return options;
    }

    @Tag("integrations")
    @Test
    void everyPageWorksInBothLanguagesAndOnAPhone() throws Exception {
        for (String language : List.of("en", "zh-CN")) {
            browser.width(1280);
            browser.go("overview");
            browser.find("nav option[value='" + language + "']").click();
            browser.find("html[lang='" + language + "'] h1");
            for (int width : List.of(1280, 360)) {
                browser.width(width);
                for (String page : PAGES) {
                    browser.go(page);
                    browser.settled();
                    assertThat(browser.find("h1").getText()).as(page).isNotBlank();
                    assertThat(browser.overhang())
                            .as("%s at %s pixels", page, width)
                            .isLessThanOrEqualTo(0);
                    assertThat(browser.driver.findElements(By.cssSelector(".notice.bad")))
                            .as("%s: %s", page, browser.text())
                            .isEmpty();
                }
            }
        }
        // The client of the list does not exist, and another test's page may have polled the client that it banned.
        assertThat(browser.complaints()).allMatch(each -> each.matches(".*/api/v1/clients/(meter|flooder).* 404 .*"));
        browser.width(1280);
        browser.find("nav option[value=en]").click();
        browser.find("html[lang=en] h1");
    }

    @Test
    void aClientWithAWrongPasswordIsFoundAndGetsIn() throws Exception {
        try (MqttClient sensor = client("sensor-7")) {
            assertThat(refused(sensor, as("ben", "forgotten"))).isTrue();
            browser.go("overview");
            browser.below("sensor-7: wrong user name or password", "What to do").click();
            browser.named("Set a password").click();
            browser.type("New password", "remembered");
            browser.named("Save").click();
            browser.awaitText("The password is set");
            sensor.connect(as("ben", "remembered"));
            sensor.disconnect();
        }
    }

    private static boolean refused(MqttClient client, MqttConnectOptions options) {
        try {
            client.connect(options);
            return false;
        } catch (MqttException refusal) {
            return refusal.getReasonCode() == MqttException.REASON_CODE_FAILED_AUTHENTICATION;
        }
    }

    @Test
    @Tag("integrations")
    void theOverviewLeadsToTheDeadLettersOfASink() throws Exception {
        node.patch("/api/v1/configuration", """
                {"sinks.rooms.type": "republish", "sinks.rooms.topics": "rooms", "sinks.rooms.topic": "${payload.room}"}
                """);
        try (MqttClient sensor = client("roomless")) {
            sensor.connect();
            sensor.publish("rooms", new byte[] {'{', '}'}, 1, false);
            sensor.disconnect();
        }
        browser.go("overview");
        browser.below("Sink rooms has 1 dead letter", "Dead letters").click();
        node.patch("/api/v1/configuration", "{\"sinks.rooms.topic\": \"rooms/unknown\"}");
        browser.named("Replay").click();
        browser.awaitText("Queued 1 dead letter again");
    }

    @Test
    @Tag("integrations")
    void aTraceShowsTheStepsAtASink() throws Exception {
        node.patch("/api/v1/configuration", """
                {"sinks.hot.type": "republish", "sinks.hot.topic": "alarm",
                 "sinks.hot.sql": "SELECT * FROM \\"oven\\" WHERE payload.t > 80"}
                """);
        try (MqttClient oven = client("oven")) {
            oven.connect();
            browser.go("client?id=oven");
            browser.named("Start").click();
            browser.awaitText("Tracing for up to five minutes");
            for (String payload : List.of("{\"t\": 1}", "hot", "{\"t\": 81}")) {
                oven.publish("oven", payload.getBytes(StandardCharsets.UTF_8), 1, false);
            }
            browser.awaitText("the rule of sink hot has no output for it");
            browser.awaitText("the rule of sink hot failed: invalid_json");
            browser.awaitText("queued and replicated for sink hot");
            leaveClientPage();
            oven.disconnect();
        }
    }

    @Test
    @Tag("integrations")
    void twoDevicesWithOneClientIdAreTold() throws Exception {
        MqttClient device = client("twin");
        device.connect();
        for (int i = 0; i < 5; i++) {
            device = takenOver(device);
        }
        browser.go("overview");
        browser.below("Several devices use the client id twin", "What to do").click();
        browser.awaitText("Give each device a unique client id");
        browser.named("Disconnect").click();
        browser.find("dialog button.main").click();
        browser.awaitText("Done for 1 client");
        awaitDisconnected(device);
        device.close();
    }

    /** Another device with the same client id, connected once the earlier one has noticed. */
    private static MqttClient takenOver(MqttClient earlier) throws Exception {
        MqttClient next = client(earlier.getClientId());
        next.connect();
        awaitDisconnected(earlier);
        earlier.close();
        return next;
    }

    private static void awaitDisconnected(MqttClient client) throws Exception {
        Waiting.until("the client is disconnected", () -> !client.isConnected());
    }

    @Test
    void aFilterInTheWrongLetterCaseIsExplained() throws Exception {
        try (MqttClient lamp = client("lamp")) {
            lamp.connect();
            lamp.subscribe("Home/Lamp", 1);
            browser.go("client?id=lamp");
            browser.type("Expected topic", "home/lamp");
            browser.named("Diagnose").click();
            browser.awaitText("lamp is subscribed to Home/Lamp, which differs from home/lamp in letter case.");
            browser.awaitText("Topics are case-sensitive. Use the same case in both.");
            browser.type("Payload to validate", "{}");
            browser.named("Diagnose").click();
            browser.awaitText("The validation lamp rejects this payload: the condition is not met.");
            leaveClientPage();
            lamp.disconnect();
        }
    }

    @Test
    @Tag("integrations")
    void aClientIsSubscribedOnItsBehalfAndItsQueueMoves() throws Exception {
        MqttConnectOptions lasting = new MqttConnectOptions();
        lasting.setCleanSession(false);
        for (String clientId : List.of("absent", "heir")) {
            try (MqttClient client = client(clientId)) {
                client.connect(lasting);
                client.disconnect();
            }
        }
        browser.go("client?id=absent");
        browser.named("Subscribe").click();
        browser.type("Topic filter", "left/behind");
        browser.find("dialog button.main").click();
        browser.awaitText("Done for 1 client");
        browser.named("Close").click();
        browser.awaitText("left/behind");
        try (MqttClient publisher = client("publisher")) {
            publisher.connect();
            publisher.publish("left/behind", "for whom?".getBytes(StandardCharsets.UTF_8), 1, false);
            publisher.disconnect();
        }
        browser.awaitText("for whom?");
        browser.named("Move the queue").click();
        browser.type("Target client id", "heir");
        browser.named("Preview").click();
        browser.awaitText("This affects 1 client, 1 message");
        browser.find("dialog button.main").click();
        browser.awaitText("Done for 1 client");
        browser.named("Close").click();
        browser.named("Unsubscribe").click();
        browser.find("dialog button.main").click();
        browser.awaitText("The client has no subscriptions.");
        browser.go("client?id=heir");
        browser.awaitText("for whom?");
    }

    @Test
    void aStaleRetainedMessageIsFoundAndDeleted() throws Exception {
        try (MqttClient publisher = client("publisher")) {
            publisher.connect();
            publisher.publish("stale/door", "open since spring".getBytes(StandardCharsets.UTF_8), 1, true);
            publisher.publish("fresh/door", "closed".getBytes(StandardCharsets.UTF_8), 1, true);
            publisher.disconnect();
        }
        browser.go("retained");
        browser.type("Topic contains", "stale");
        browser.awaitText("open since spring");
        browser.named("Delete").click();
        browser.awaitText("This deletes 1 retained message");
        browser.find("dialog button.main").click();
        browser.awaitText("Deleted 1 retained message");
        browser.named("Close").click();
        browser.awaitText("No retained message matches");
        assertThat(node.get("/api/v1/retained")).contains("fresh/door").doesNotContain("stale/door");
    }

    @Test
    void replacingALongRetainedMessageStartsFromItsWholePayload() throws Exception {
        String payload = "0123456789".repeat(50);
        try (MqttClient publisher = client("publisher")) {
            publisher.connect();
            publisher.publish("long/text", payload.getBytes(StandardCharsets.UTF_8), 1, true);
            publisher.disconnect();
        }
        browser.go("overview");
        browser.go("retained?filter=long/text");
        browser.awaitText("long/text");
        browser.named("Replace").click();
        browser.find("dialog textarea").sendKeys(Keys.END, "!");
        browser.named("Publish").click();
        browser.find("dialog .notice.good");
        browser.press(Keys.ESCAPE);

        assertThat(node.get("/api/v1/retained?filter=long/text")).contains("\"bytes\" : 501");
    }

    @Test
    void stoppingASubscriptionKeepsItsMessages() throws Exception {
        try (MqttClient publisher = client("publisher")) {
            publisher.connect();
            publisher.publish("kept/shown", "still here".getBytes(StandardCharsets.UTF_8), 1, true);
            publisher.disconnect();
        }
        browser.go("messages");
        browser.type("Topic filter", "kept/shown");
        browser.named("Subscribe").click();
        browser.awaitText("still here");
        browser.named("Stop").click();
        browser.named("Subscribe");

        assertThat(browser.find("ol.messages").getText())
                .contains("still here")
                .containsPattern("\\d\\d:\\d\\d:\\d\\d");
    }

    @Test
    @Tag("integrations")
    void aUserIsAddedWithARuleAndItsClientIsBanned() throws Exception {
        browser.go("users");
        browser.named("Add a user").click();
        browser.type("User", "carla");
        browser.type("New password", "secret");
        browser.type("Rules", "allow publish meters/%u");
        browser.named("Save").click();
        browser.named("Close").click();
        browser.awaitText("allow publish meters/%u");

        browser.go("acl");
        browser.type("Topic", "meters/anna");
        browser.type("User", "carla");
        browser.named("Test").click();
        browser.awaitText("No rule matches.");

        try (MqttClient flooder = client("flooder")) {
            flooder.connect(as("carla", "secret"));
            browser.go("client?id=flooder");
            browser.named("Ban").click();
            browser.type("Reason", "too many messages");
            browser.find("dialog button.main").click();
            browser.named("Close").click();
            awaitDisconnected(flooder);

            browser.go("bans");
            browser.awaitText("too many messages");
            browser.named("Lift the ban").click();
            browser.find("dialog button.main").click();
            browser.named("Close").click();
            browser.awaitText("No bans.");
            flooder.connect(as("carla", "secret"));
            flooder.disconnect();
        }
    }

    @Test
    void strangeClientIdsAndPayloadsAreText() throws Exception {
        for (String id : STRANGE_IDS) {
            try (MqttClient client = client(id)) {
                MqttConnectOptions options = new MqttConnectOptions();
                options.setCleanSession(false);
                client.connect(options);
                client.subscribe("strange/#", 1);
                client.disconnect();
                browser.go("clients");
                browser.awaitText(id.replace("\u202E", "U+202E"));
                browser.driver.findElements(By.cssSelector("tbody a")).stream()
                        .filter(each -> each.getText().equals(id.replace("\u202E", "U+202E")))
                        .findFirst()
                        .orElseThrow()
                        .click();
                browser.awaitText("strange/#");
            }
        }
        try (MqttClient publisher = client("publisher")) {
            publisher.connect();
            String topic = "strange/" + "<b>x<br>".repeat(6_000);
            publisher.publish(topic, "<script>alert(1)</script>".getBytes(StandardCharsets.UTF_8), 1, true);
            browser.go("retained");
            browser.awaitText("<script>alert(1)</script>");
            assertThat(browser.overhang()).isLessThanOrEqualTo(0);
            publisher.publish(topic, new byte[0], 1, true);
            publisher.disconnect();
        }
        assertThat(browser.driver.findElements(By.cssSelector("main img, main script, td b b")))
                .isEmpty();
    }

    @Test
    void theKeyboardDoes() {
        browser.go("retained");
        browser.settled();
        browser.driver.navigate().refresh();
        browser.settled();
        browser.press(Keys.TAB);
        assertThat(browser.focused().getText()).isEqualTo("Skip to content");
        browser.press(Keys.ENTER);
        browser.press(Keys.TAB);
        assertThat(browser.focused().getText()).isEqualTo("Export CSV");
        browser.press(Keys.TAB);
        assertThat(browser.focused().getText()).isEqualTo("Add a retained message");
        browser.press(Keys.ENTER);
        WebElement dialog = browser.find("dialog[open]");
        assertThat(dialog.findElements(By.cssSelector(":focus")))
                .as("the dialogue has the focus")
                .isNotEmpty();
        browser.press(Keys.ESCAPE);
        assertThat(browser.focused().getText()).as("the focus is back").isEqualTo("Add a retained message");
    }

    @Test
    @Tag("integrations")
    void usersAreImportedFromASpreadsheetAndFoundInTheAuditLog() throws Exception {
        Path file = Files.writeString(
                directory.resolve("users.csv"), "User;Password\r\nküche;secret\r\n", StandardCharsets.ISO_8859_1);
        browser.go("users");
        browser.named("Import users").click();
        browser.find("input[type=file]").sendKeys(file.toString());
        browser.named("Import").click();
        browser.awaitText("Line 2 is not UTF-8 text");
        browser.find("select[name=encoding]").sendKeys("windows-1252");
        browser.named("Import").click();
        browser.awaitText("Check that line 2 is correct in windows-1252");
        browser.awaitText("küche;secret");
        browser.named("Apply the change").click();
        browser.awaitText("Imported users: 1");
        browser.named("Close").click();
        try (MqttClient imported = client("imported")) {
            imported.connect(as("küche", "secret"));
            imported.disconnect();
        }

        browser.go("changes");
        browser.awaitText("imports 1 user");
        browser.type("Who", "nobody");
        browser.awaitText("No changes.");
    }
}
