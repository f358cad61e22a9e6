package io.covey.it.tenant;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.DatabaseServer;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.sink.KafkaServer;
import io.covey.it.source.SourceTopic;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two customers share three nodes, an SQL sink, a group of workers and a Kafka source [tenant isolation]. */
@Timeout(240)
@Tag("integrations")
class SharedBackendTest {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int MESSAGES = 50;
    private static final String FILTER = "$tenants/+/data/#";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private ClusterProcesses cluster;
    private DatabaseServer database;
    private SourceTopic orders;

    @BeforeEach
    void start(@TempDir Path databaseDirectory, @TempDir Path kafkaDirectory) throws Exception {
        database = new DatabaseServer(DatabaseServer.Product.POSTGRESQL, databaseDirectory);
        opened.push(database::end);
        database.start();
        database.run(
                "CREATE USER covey PASSWORD 'covey'; CREATE TABLE readings (tenant text, topic text); GRANT ALL ON readings TO covey; GRANT ALL ON SCHEMA public TO covey");
        orders = keep(new SourceTopic(keep(new KafkaServer(kafkaDirectory)), "orders", 1));
        List<String> settings = new ArrayList<>(orders.settings("tenant=${key}", "topic=data/order"));
        settings.addAll(List.of(
                "tenancy.attribute=org",
                "tenancy.required=false",
                "tenancy.backends=backend",
                "groups.workers.filter=" + FILTER,
                "sinks.table.type=sql",
                "sinks.table.url=" + database.url(),
                "sinks.table.user-name=covey",
                "sinks.table.password=covey",
                "sinks.table.tenants=*",
                "sinks.table.queue-bytes=4MiB",
                "sinks.table.sql=SELECT tenant, topic, payload FROM \"data/#\"",
                "sinks.table.statement=INSERT INTO readings VALUES (${tenant}, ${topic})"));
        cluster = keep(ClusterProcesses.start(3, settings));
        for (String user : List.of("acme", "beta", "backend", "legacy")) {
            JsonObject attributes =
                    user.equals("acme") || user.equals("beta") ? JsonObject.of("org", user) : JsonObject.of();
            assertThat(cluster.node(0)
                            .put(
                                    "/api/v1/users/" + user,
                                    JsonObject.of("password", "secret", "attributes", attributes)
                                            .encode()))
                    .contains("\"stored\" : true");
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void aFloodDuringAnOutageCostsTheOtherCustomerNothing() throws Exception {
        moveADeviceIntoBeta();
        database.stop();
        Wire acme = connect(0, "acme", "sensor");
        Wire beta = connect(1, "beta", "sensor");
        int flood = 0;
        while (publish(acme, "data/flood", "x".repeat(20_000)) != QUOTA_EXCEEDED) {
            assertThat(++flood).isLessThan(5_000);
        }
        for (int i = 0; i < MESSAGES; i++) {
            assertThat(publish(acme, "data/flood", "more")).isEqualTo(QUOTA_EXCEEDED);
            assertThat(publish(beta, "data/reading", "reading " + i)).isZero();
            orders.sendLater("acme", "order".getBytes(UTF_8)).get();
            orders.sendLater("beta", ("order " + i).getBytes(UTF_8)).get();
        }
        Waiting.until("the source has read all records", orders::isCommitted);
        assertThat(cluster.node(0).get("/metrics"))
                .contains("covey_tenant_messages_total{direction=\"received\",tenant=\"acme\"}");
        suspendAcme();
        assertThat(cluster.node(1).delete("/api/v1/tenants/acme"))
                .contains("\"complete\" : false", "$share/workers/", "$sink/table");

        database.start();
        Wire worker = connect(2, "backend", "worker");
        worker.subscribe("$share/workers/" + FILTER, 1);
        Set<String> ofBeta = new HashSet<>();
        while (ofBeta.size() < 2 * MESSAGES || flood > 0) {
            Packet message = worker.next(Packet.PUBLISH);
            worker.accept(message);
            flood -= message.topic().endsWith("/flood") ? 1 : 0;
            if (message.topic().startsWith("$tenants/beta/")) {
                ofBeta.add(message.text());
            }
        }
        Waiting.untilDone(
                "beta's rows are written",
                () -> assertThat(database.query("SELECT count(*) FROM readings WHERE tenant = 'beta'"))
                        .contains(Integer.toString(2 * MESSAGES)));
        deleteAcme();
    }

    private void moveADeviceIntoBeta() throws Exception {
        connect(0, "legacy", "meter-1").subscribe("commands", 1).disconnect();
        assertThat(publish(connect(1, "backend", "sender"), "commands", "reboot"))
                .isZero();
        assertThat(covey("status")).contains("clients without a tenant");
        assertThat(covey("tenants", "beta", "--adopt", "meter-*")).contains("moved into beta: 1");
        covey("client", "$tenants/beta/meter-1", "--owner", "beta");
        connect(2, "beta", "meter-1").receive("commands", "reboot");
    }

    private void suspendAcme() throws Exception {
        String token = new JsonObject(cluster.node(0)
                        .post(
                                "/api/v1/tokens",
                                JsonObject.of(
                                                "name",
                                                "acme-app",
                                                "role",
                                                "publish",
                                                "topics",
                                                List.of("$tenants/acme/#"))
                                        .encode()))
                .getString("token");
        assertThat(publishWith(token)).isEqualTo(200);
        covey("tenants", "acme", "--suspend");
        assertThat(publishWith(token)).isEqualTo(403);
    }

    private int publishWith(String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(management() + "/api/v1/publish"))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JsonObject.of("topic", "$tenants/acme/x", "payload", "1")
                        .encode()))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private void deleteAcme() throws Exception {
        covey("configuration", "groups.own.filter=jobs/#", "groups.own.tenant=acme");
        Waiting.untilDone(
                "acme's messages are consumed",
                () -> assertThat(cluster.node(0).delete("/api/v1/tenants/acme")).contains("\"complete\" : true"));
        assertThat(covey("tenants", "acme", "--delete")).contains("users: acme;", "tokens: acme-app", "groups: own");
        assertThat(covey("tenants", "acme", "--delete", "--purge")).doesNotContain("remaining");
        assertThat(cluster.node(2).get("/api/v1/users")).contains("beta").doesNotContain("acme");
        Wire backend = connect(1, "backend", "sender");
        assertThat(publish(backend, "$tenants/acme/state", "late"))
                .as("Not authorized")
                .isEqualTo(0x87);
        covey("tenants", "acme", "--resume");
        covey("tenants", "acme", "--suspend");
        assertThat(publish(backend, "$tenants/acme/state", "for the successor")).isLessThan(0x80);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    private Wire connect(int node, String user, String clientId) throws IOException {
        Wire wire = keep(new Wire(
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), cluster.node(node).mqttPort()),
                Mqtt.V5,
                clientId,
                false));
        wire.send(new ConnectBytes(Mqtt.V5, clientId)
                .persistent()
                .keepAlive(0)
                .userName(Bytes.utf8(user))
                .password(Bytes.utf8("secret"))
                .bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private static int publish(Wire wire, String topic, String payload) throws IOException {
        int id = wire.nextId();
        return wire.send(wire.make.publish(topic, payload, 1, id))
                .next(Packet.PUBACK, id)
                .code();
    }

    private String management() {
        return "http://127.0.0.1:" + cluster.node(0).managementPort();
    }

    private String covey(String... arguments) throws Exception {
        return CoveyCommand.run(
                0,
                "",
                Stream.concat(Stream.of(arguments), Stream.of("--management", management()))
                        .toList());
    }
}
