package io.covey.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Finds out on one node why the messages of a device on another node do not arrive, and uses the pages around that. */
@Timeout(180)
@BesideOthers
@SuppressWarnings("try") // some connections only have to exist
@Tag("integrations")
class DropDiagnosisTest {
    @TempDir
    static Path directory;

    private static ClusterProcesses cluster;
    private static DashboardBrowser browser;
    private static Wire reader;
    private static Wire pump;

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        Path schema = Files.writeString(
                directory.resolve("reading.yaml"), "properties: {temp: {maximum: 125}}\nrequierd: [temp]");
        cluster = ClusterProcesses.start(
                2,
                List.of(
                        "access.rules=deny publish plant/closed/#; allow #",
                        "validations.readings.topics=plant/+/state",
                        "validations.readings.schema-file=" + schema,
                        "sinks.copy.type=republish",
                        "sinks.copy.topics=copied/#",
                        "sinks.copy.topic=copies"));
        reader = connect(0, Mqtt.V5, "reader").subscribe("plant/#", 1).subscribe("$share/g/jobs", 1);
        pump = connect(1, Mqtt.V311, "pump-7");
        pump.publish("plant/7/state", "{\"temp\": 300}", 1);
        browser = DashboardBrowser.open(cluster.node(0), "en-US");
    }

    private static Wire connect(int node, Mqtt version, String id) throws Exception {
        Wire wire = cluster.wire(node, version, id);
        wire.send(new ConnectBytes(version, id).keepAlive(0).bytes()).next(Packet.CONNACK);
        return wire;
    }

    @AfterAll
    static void stop() throws Exception {
        try (ClusterProcesses nodes = cluster;
                DashboardBrowser closed = browser;
                Wire one = reader;
                Wire other = pump) {
            assertThat(browser.complaints()).isEmpty();
        }
    }

    private static JsonObject explain(String query) {
        return new JsonObject(cluster.node(0).get("/api/v1/explain?" + query));
    }

    private static String verdictOf(String client, String topic, String payload) {
        String request = JsonObject.of("client", client, "topic", topic, "payload", payload)
                .encode();
        return new JsonObject(cluster.node(0).post("/api/v1/explain", request))
                .getJsonObject("verdict")
                .getString("code");
    }

    @Test
    void theSubscribersPageLeadsToThePayloadInTwoClicks() {
        browser.go("client?id=reader");
        browser.named("Diagnose").click();
        browser.awaitText("The validation readings rejected a message of pump-7 on plant/7/state");
        browser.named("Show the invalid messages").click();

        browser.awaitText("{\"temp\": 300}");
        assertThat(browser.text())
                .contains("must have a maximum value of 125", "unknown keywords are ignored: requierd");
    }

    @Test
    void theOverviewNamesTheValidationAndThenItsBrokenFile() throws Exception {
        browser.go("overview");
        browser.awaitText("The validation readings is rejecting messages");
        assertThat(browser.text()).doesNotContain("full");

        Files.writeString(directory.resolve("reading.yaml"), "type: nummer");
        browser.go("validations");
        browser.awaitText("node2 keeps the previous schema");
    }

    @Test
    void anEvictionIsShownWithItsAge() {
        browser.go("overview");
        Object titles = browser.driver.executeScript("""
                const {href} = document.querySelector('link[href*="/findings.js"]');
                const cluster = {nodes: [{name: 'a', evictions: {ageSeconds: 7200}}],
                  findings: [{kind: 'messages_evicted', subject: 'a', count: 9}]};
                return import(href).then(({findings}) => findings(cluster, []).map(({title}) => title));
                """);

        assertThat(titles)
                .isEqualTo(
                        List.of("9 queued messages were evicted since the nodes started, most recently 2 hours ago"));
    }

    @Test
    void aNodeThatSpillsDoesNotRecommendSpilling() {
        browser.go("node?id=node1");
        browser.awaitText("Let the consumers catch up, or delete abandoned sessions.");
    }

    @Test
    void explainBlamesOnlyWhatConcernsTheClient() {
        assertThat(explain("client=pump-7").getJsonObject("verdict").getString("code"))
                .isEqualTo("publishes_invalid");
        assertThat(explain("client=reader&topic=plant/7/state")
                        .getJsonObject("verdict")
                        .getString("code"))
                .isEqualTo("invalid_dropped");
        assertThat(explain("client=reader&topic=plant/8/state").encode()).doesNotContain("invalid_dropped");
    }

    @Test
    void aPayloadIsFollowedFromItsPublisherToItsReceivers() {
        assertThat(verdictOf("pump-7", "plant/closed/state", "{}")).isEqualTo("publish_forbidden");
        assertThat(verdictOf("pump-7", "plant/7/state", "{\"temp\": 126}")).isEqualTo("validation_rejects");
        assertThat(verdictOf("pump-7", "Plant/7/state", "{}")).isEqualTo("no_receivers");
        assertThat(verdictOf("pump-7", "plant/7/state", "{}")).isEqualTo("publish_fine");
        assertThat(verdictOf("pump-8", "plant/7/state", "{}")).isEqualTo("payload_fine");
    }

    @Test
    void aListIsExportedWithoutFormulasAndSortedByNumber() throws Exception {
        browser.driver.executeCdpCommand(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
        try (Wire formula = connect(1, Mqtt.V5, "=1+1");
                Wire later = connect(1, Mqtt.V5, "pump-10")) {
            browser.go("clients");
            browser.awaitText("pump-10");
            assertThat(browser.text()).containsSubsequence("pump-7", "pump-10");
            browser.named("Export CSV").click();

            Waiting.untilDone(
                    "the download",
                    () -> assertThat(directory.resolve("covey-clients.csv"))
                            .content(StandardCharsets.UTF_8)
                            .contains("\"clientId\",\"state\"", "\r\n\"'=1+1\",\"connected\""));
        }
    }

    @Test
    void propertiesAreSetInTheClientAndShownInTheTree() {
        browser.go("messages");
        browser.find("details summary").click();
        browser.find("input[placeholder='home/kitchen/lamp']").sendKeys("lamp");
        browser.type("Payload", "on");
        browser.type("Response Topic", "replies/1");
        browser.type("User Properties", "unit=a=b");
        browser.find("input[type=checkbox]").click();
        browser.named("Publish").click();
        browser.awaitText("Published");

        browser.go("topics?topic=lamp");
        browser.awaitText("replies/1");
        assertThat(browser.text()).contains("unit=a=b");
    }

    @Test
    void totalsAgreeAndSinksHaveAPlot() throws Exception {
        Waiting.untilDone("the totals agree", () -> {
            long overview = new JsonObject(cluster.node(0).get("/api/v1/nodes"))
                    .getJsonArray("nodes").stream()
                            .mapToLong(node -> ((JsonObject) node).getLong("subscriptions"))
                            .sum();
            assertThat(overview)
                    .isEqualTo(2)
                    .isEqualTo(new JsonObject(cluster.node(0).get("/api/v1/subscriptions/all")).getLong("total"));
        });
        browser.go("sinks?id=copy");
        assertThat(browser.find(".plot canvas").isDisplayed()).isTrue();
    }

    @Test
    void referencesOpenTheManualOfThisNode() {
        browser.go("configuration?search=validations.readings.topics");
        String link = browser.named("docs/guides/integrate/validation.md").getDomAttribute("href");

        assertThat(cluster.node(0).get("/" + link)).contains("<h1 id=\"message-validation\">", "<table>");
        assertThat(cluster.node(0).get("/manual/docs/none.md")).contains("no such page");
    }
}
