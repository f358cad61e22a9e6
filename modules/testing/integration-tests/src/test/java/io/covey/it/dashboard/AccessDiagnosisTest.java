package io.covey.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Compares what the dashboard of one node says about access with what clients of another node get. */
@Timeout(180)
@BesideOthers
@Tag("integrations")
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessDiagnosisTest {
    private static final int NOT_AUTHORIZED = 0x87;

    private ClusterProcesses cluster;
    private DashboardBrowser browser;

    @BeforeAll
    void start() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        cluster = ClusterProcesses.start(2, List.of());
        setRules("meter", "allow meters/#");
        cluster.node(0).put("/api/v1/users/plain", "{\"password\": \"secret\"}");
        browser = DashboardBrowser.open(cluster.node(0), "en-US");
    }

    @AfterAll
    void stop() throws Exception {
        try (ClusterProcesses nodes = cluster;
                DashboardBrowser closed = browser) {
            assertThat(closed.complaints()).allMatch(complaint -> complaint.matches(".*/clients/.* status of 404.*"));
            assertThat(nodes.node(1).isAlive()).isTrue();
        }
    }

    private void setRules(String user, String rule) {
        cluster.node(0)
                .put(
                        "/api/v1/users/" + user,
                        JsonObject.of("password", "secret", "rules", List.of(rule))
                                .encode());
    }

    private Wire connect(String id, String user, int code) throws Exception {
        Wire wire = cluster.wire(1, Mqtt.V5, id);
        wire.send(new ConnectBytes(Mqtt.V5, id)
                .keepAlive(0)
                .userName(Bytes.utf8(user))
                .password(Bytes.utf8("secret"))
                .bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isEqualTo(code);
        return wire;
    }

    private String verdict(String query) {
        return new JsonObject(cluster.node(0).get("/api/v1/explain?client=" + query))
                .getJsonObject("verdict")
                .getString("code");
    }

    private void diagnose(String client, String expected) {
        browser.go("users");
        browser.awaitText("Authentication chain"); // otherwise the button may be that of the previous client
        browser.go("client?id=" + client);
        browser.named("Diagnose").click();
        browser.awaitText(expected);
    }

    @Test
    void theUsersPageShowsWhoIsRefused() throws Exception {
        connect("plain", "plain", NOT_AUTHORIZED).close();

        browser.go("users");
        browser.awaitText("Denied, because no ACL rule applies");
        browser.awaitText("none, so it is refused");
        assertThat(browser.text()).doesNotContain("Allowed", "can connect without a password");
    }

    @Test
    void aDeniedSubscriptionOrPublishIsTheVerdict() throws Exception {
        setRules("pump", "allow pumps/#");
        try (Wire pump = connect("pump", "pump", 0).subscribe("pumps/1", 1)) {
            assertThat(verdict("pump")).isEqualTo("fine_client");

            assertThat(pump.subscribeFor("commands/pump", 1)).isEqualTo(NOT_AUTHORIZED);
            assertThat(verdict("pump")).isEqualTo("subscription_refused");
            diagnose("pump", "the ACL denies the Topic Filter 'commands/pump'");
            browser.find(".explain summary").click();
            browser.awaitText("denied the subscription: no rule allows it");

            cluster.node(0).put("/api/v1/users/pump", "{\"rules\": [\"allow commands/#, pumps/#\"]}");
            Waiting.untilDone(
                    "the rule applies",
                    () -> assertThat(pump.subscribeFor("commands/pump", 1)).isOne());
            assertThat(verdict("pump")).isEqualTo("fine_client");

            pump.send(pump.make.publish("valves/1", "open", 0, 0));
            Waiting.untilDone(
                    "the publish is denied", () -> assertThat(verdict("pump")).isEqualTo("publish_denied"));
            diagnose("pump", "The ACL denied a publish of pump to valves/1");
        }
    }

    @Test
    void anUnknownUserIsNamedAsTheCause() throws Exception {
        connect("typo", "Meter", NOT_AUTHORIZED).close();
        diagnose("typo", "the user is unknown");

        browser.go("acl");
        browser.type("Topic", "meters/1");
        browser.type("User", "Meter");
        browser.named("Test").click();
        browser.awaitText("The user does not exist");

        cluster.node(0).patch("/api/v1/configuration", "{\"access.rules\": \"allow user ghost ghosts/#\"}");
        try (Wire ghost = connect("ghost", "ghost", 0)) {
            assertThat(ghost.subscribeFor("ghosts/1", 1)).isEqualTo(NOT_AUTHORIZED);
            assertThat(verdict("ghost&topic=ghosts/1")).isEqualTo("unknown_user");
            diagnose("ghost", "Covey knows no such user");
        } finally {
            cluster.node(0).patch("/api/v1/configuration", "{\"access.rules\": \"\"}");
        }
    }

    @Test
    void aBanIsTheReasonOfTheDisconnect() throws Exception {
        try (Wire flooder = connect("flooder", "meter", 0)) {
            cluster.node(0)
                    .post(
                            "/api/v1/bans",
                            JsonObject.of("type", "client", "value", "flooder", "reason", "publishes in a loop")
                                    .encode());
            assertThat(flooder.next(Packet.DISCONNECT).code()).isEqualTo(NOT_AUTHORIZED);
        }
        Waiting.untilDone(
                "the reason is stored",
                () -> assertThat(cluster.node(0).get("/api/v1/clients/flooder/last-connection"))
                        .contains("\"banned\""));

        diagnose("flooder", "the client id is banned: publishes in a loop");
        assertThat(browser.text())
                .contains("the client was banned", "--lift")
                .doesNotContain("use a persistent session");
    }
}
