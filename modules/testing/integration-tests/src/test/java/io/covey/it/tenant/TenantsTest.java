package io.covey.it.tenant;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.DashboardBrowser;
import io.covey.it.DatabaseServer;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.OpenApiDocument;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hosts customers whose devices have the same ids and topics, by a JWT claim [tenant isolation]. */
@Timeout(120)
@BesideOthers
@Tag("integrations")
class TenantsTest {
    private static final String KEY = "0123456789abcdef0123456789abcdef";
    private static final int NOT_AUTHORIZED = 0x87;

    @TempDir
    static Path directory;

    @TempDir
    static Path databaseDirectory;

    private static DatabaseServer database;
    private static NodeProcess node;

    private final List<Wire> wires = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        database = new DatabaseServer(DatabaseServer.Product.POSTGRESQL, databaseDirectory);
        database.start();
        database.run("CREATE USER covey PASSWORD 'covey'; CREATE TABLE readings (tenant text, client text, topic text);"
                + " GRANT ALL ON readings TO covey; GRANT ALL ON SCHEMA public TO covey");
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start(
                "tenants",
                ports[0],
                ports[1],
                List.of(
                        "auth.jwt.key-file=" + Files.writeString(directory.resolve("key"), KEY),
                        "access.rules=deny publish closed/#; allow all; allow subscribe $SYS/#",
                        "tenancy.attribute=org",
                        "tenancy.backends=backend",
                        "tenants.Small_Co.subscriptions=1",
                        "tenants.evicting.queued-bytes=50KB",
                        "tenants.evicting.overflow=evict",
                        "validations.numbers.topics=checked/#",
                        "validations.numbers.schema={\"type\": \"number\"}",
                        "sinks.table.type=sql",
                        "sinks.table.url=" + database.url(),
                        "sinks.table.user-name=covey",
                        "sinks.table.password=covey",
                        "sinks.table.tenants=*",
                        "sinks.table.sql=SELECT tenant, clientid, topic FROM \"readings/#\"",
                        "sinks.table.statement=INSERT INTO readings VALUES (${tenant}, ${clientid}, ${topic})",
                        "sinks.copy.type=republish",
                        "sinks.copy.tenants=*",
                        "sinks.copy.topics=original",
                        "sinks.copy.topic=copy"));
        node.awaitReady();
    }

    @AfterAll
    static void stop() throws Exception {
        if (node != null) {
            node.kill();
        }
        if (database != null) {
            database.end();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (Wire wire : wires) {
            wire.close();
        }
    }

    private Wire send(String user, Object tenant, ConnectBytes connect) throws Exception {
        Base64.Encoder url = Base64.getUrlEncoder().withoutPadding();
        JsonObject claims = tenant == null ? JsonObject.of("sub", user) : JsonObject.of("sub", user, "org", tenant);
        claims.put("exp", 4_102_444_800L);
        String unsigned = url.encodeToString("{\"alg\":\"HS256\"}".getBytes(UTF_8)) + "."
                + url.encodeToString(claims.toBuffer().getBytes());
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(KEY.getBytes(UTF_8), "HmacSHA256"));
        String token = unsigned + "." + url.encodeToString(mac.doFinal(unsigned.getBytes(UTF_8)));
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V5, user, false);
        wires.add(wire);
        return wire.send(connect.keepAlive(0)
                .userName(Bytes.utf8("jwt"))
                .password(Bytes.utf8(token))
                .bytes());
    }

    private Wire connect(String user, String tenant, ConnectBytes connect) throws Exception {
        Wire wire = send(user, tenant, connect);
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private Wire device(String tenant, String clientId) throws Exception {
        return connect("device", tenant, id(clientId).persistent());
    }

    private static ConnectBytes id(String clientId) {
        return new ConnectBytes(Mqtt.V5, clientId);
    }

    private static int publish(Wire wire, String topic, String payload) throws Exception {
        int id = wire.nextId();
        return wire.send(wire.make.publish(topic, payload, 1, id))
                .next(Packet.PUBACK, id)
                .code();
    }

    private static String covey(String... arguments) throws Exception {
        return CoveyCommand.run(
                0,
                "",
                Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--management", "http://127.0.0.1:" + node.managementPort()))
                        .toList());
    }

    @Test
    void equalIdsTopicsAndGroupsStayApart() throws Exception {
        List<String> tenants = List.of("a", "ab");
        for (String tenant : tenants) {
            device(tenant, "sensor-1")
                    .subscribe("#", 1)
                    .subscribe("$share/g/jobs", 1)
                    .disconnect();
        }
        for (String tenant : tenants) {
            connect("device", tenant, id("source").will("will", tenant, 1, false))
                    .retain("state", tenant, 1)
                    .publish("$delayed/1/later", tenant, 1)
                    .publish("original", tenant, 1)
                    .publish("jobs", tenant, 1)
                    .drop();
        }
        for (String tenant : tenants) {
            Wire sensor = device(tenant, "sensor-1");
            List<String> topics = new ArrayList<>();
            while (topics.size() < 7) {
                Packet message = sensor.next(Packet.PUBLISH);
                sensor.accept(message);
                assertThat(message.text()).matches(tenant + "|.*\"payload\":\"" + tenant + "\".*");
                topics.add(message.topic());
            }
            assertThat(topics).containsExactlyInAnyOrder("state", "later", "original", "copy", "jobs", "jobs", "will");
            sensor.subscribe("state", 1).receive("state", tenant);
            sensor.subscribe("$SYS/#", 0).quiet();
        }
        assertThat(covey("clients", "sensor", "--tenant", "a"))
                .contains("$tenants/a/sensor-1")
                .doesNotContain("/ab/");
        assertThat(covey("explain", "sensor-1", "state", "--tenant", "ab"))
                .contains("The subscription to $tenants/ab/state");
        String actions = "/api/v1/clients/%24tenants%2Fa%2Fsensor-1/actions";
        assertThat(node.post(actions, "{\"action\": \"move\", \"to\": \"$tenants/ab/sensor-1\"}"))
                .contains("must belong to the same tenant");
        assertThat(node.post(actions, "{\"action\": \"subscribe\", \"filter\": \"$tenants/ab/#\"}"))
                .contains("outside the client's tenant");
        assertThat(covey("acl", "publish", "$tenants/a/open", "--user", "$tenants/a/device"))
                .contains("allowed");
    }

    @Test
    void theBackendAndOneSinkServeAllTenants() throws Exception {
        Wire backend = connect("backend", null, id("backend")).subscribe("$share/workers/$tenants/+/readings/#", 1);
        for (String tenant : List.of("north", "south")) {
            Wire sensor = device(tenant, "sensor-1").subscribe("commands", 1).publish("readings/1", "7", 1);
            backend.receive("$tenants/" + tenant + "/readings/1", "7");
            backend.publish("$tenants/" + tenant + "/commands", tenant, 1);
            sensor.receive("commands", tenant);
            assertThat(publish(sensor, "closed/x", "")).isEqualTo(NOT_AUTHORIZED);
            assertThat(publish(sensor, "checked/x", "text"))
                    .as("Payload format invalid")
                    .isEqualTo(0x99);
        }
        Waiting.untilDone(
                "both rows are written",
                () -> assertThat(database.query("SELECT * FROM readings").lines())
                        .containsExactlyInAnyOrder("north|sensor-1|readings/1", "south|sensor-1|readings/1"));
    }

    @Test
    void noNameCanForgeAPrefix() throws Exception {
        for (Object tenant : List.of("", "a/b", "+", "-a", "x".repeat(65), List.of("a", "b"))) {
            send("device", tenant, id("forger")).connectRefused(NOT_AUTHORIZED);
        }
        send("device", null, id("forger")).connectRefused(NOT_AUTHORIZED);
        send("$tenants/victim/device", null, id("forger")).connectRefused(NOT_AUTHORIZED);
        send("device", "evil", id("$tenants/victim/sensor-1")).connectRefused(0x85);
        assertThat(node.get("/api/v1/refusals"))
                .contains("the attribute org has an invalid tenant name", "the attribute org is missing");

        Wire victim = device("victim", "sensor-1").subscribe("#", 1);
        Wire evil = connect("backend", "evil", id("forger"));
        for (String filter : List.of("$tenants/victim/#", "$tenants$/#", "$share/g/$tenants/+/x")) {
            assertThat(evil.subscribeFor(filter, 1)).isEqualTo(NOT_AUTHORIZED);
        }
        assertThat(publish(evil, "$tenants/victim/x", "forged")).isEqualTo(NOT_AUTHORIZED);
        assertThat(publish(evil, "$delayed/1/$tenants/victim/x", "forged")).isGreaterThanOrEqualTo(0x80);
        victim.quiet();
    }

    @Test
    void aTenantAboveItsQuotaEvictsOnlyItsOwnOldestMessages() throws Exception {
        String padding = " ".repeat(1_000);
        for (String tenant : List.of("neighbour", "evicting")) {
            device(tenant, "sensor-1").subscribe("data", 1).disconnect();
            Wire source = device(tenant, "source");
            for (int i = 0; i < 70; i++) {
                assertThat(publish(source, "data", i + padding)).isZero();
            }
        }
        Waiting.untilDone(
                "messages are evicted",
                () -> assertThat(covey("client", "$tenants/evicting/sensor-1")).doesNotContain("messages: 70"));

        assertThat(device("evicting", "sensor-1").next(Packet.PUBLISH).text()).isNotEqualTo(0 + padding);
        Wire neighbour = device("neighbour", "sensor-1");
        for (int i = 0; i < 70; i++) {
            neighbour.receive("data", i + padding);
        }
        assertThat(node.log()).contains("reason=tenant_quota limit=tenants.evicting.queued-bytes");
    }

    @Test
    void operatorsSeeWhoIsAtWhichLimitAndRemoveThem() throws Exception {
        Wire device = device("Small_Co", "sensor-1").subscribe("one", 1);
        assertThat(device.subscribeFor("two", 1)).isEqualTo(0x97);
        Waiting.untilDone(
                "the log names it",
                () -> assertThat(node.log()).contains("tenant=Small_Co quota=subscriptions used=1 limit=1"));

        assertThat(covey("tenants")).containsPattern("Small_Co +active +1 +1 +1/1 .* subscriptions");
        assertThat(node.get("/api/v1/explain?tenant=Small_Co&client=sensor-1"))
                .contains("has reached its quota of subscriptions");
        assertThat(NodeMetrics.of(node).sum("covey_tenant_quota{quota=\"subscriptions\",tenant=\"Small_Co\""))
                .isEqualTo(1);
        OpenApiDocument document = new OpenApiDocument(node.get("/api/v1/openapi.json"));
        assertThat(document.violations("GET", "/api/v1/tenants", 200, node.get("/api/v1/tenants")))
                .isEmpty();
        try (DashboardBrowser browser = DashboardBrowser.open(node, "en-US")) {
            browser.go("overview");
            browser.awaitText("The tenant Small_Co has reached a quota");
            browser.go("tenants?contains=small");
            browser.awaitText("At quota");
            browser.named("Suspend").click();
            browser.find("dialog button.main").click();
            device.refused(NOT_AUTHORIZED);
            assertThat(browser.complaints()).isEmpty();
        }

        assertThat(covey("tenants", "Small_Co", "--delete")).contains("deleted the data of Small_Co");
        covey("tenants", "Small_Co", "--resume");
        assertThat(send("device", "Small_Co", id("sensor-1").persistent())
                        .next(Packet.CONNACK)
                        .sessionPresent())
                .isFalse();
    }

    @Test
    void resumingAfterAnIncompleteDeletionNamesWhatRemains() throws Exception {
        connect("backend", null, id("archiver").persistent())
                .subscribe("$tenants/former/jobs", 1)
                .disconnect();
        assertThat(publish(device("former", "sensor-1"), "jobs", "old")).isZero();
        node.post("/api/v1/tenants/former/suspend");
        Waiting.untilDone(
                "the deletion finds the queue",
                () -> assertThat(node.delete("/api/v1/tenants/former")).contains("archiver"));
        assertThat(node.post("/api/v1/tenants/former/resume")).doesNotContain("incomplete");

        // A deletion leaves this state if a message arrives just before it closes the topics.
        covey("configuration", "tenants.former.suspended=true", "tenants.former.deleted=true");
        assertThat(node.post("/api/v1/tenants/former/resume"))
                .contains("the deletion of former is incomplete; its messages remain in archiver");
    }
}
