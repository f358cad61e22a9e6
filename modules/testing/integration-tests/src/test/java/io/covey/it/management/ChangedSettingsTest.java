package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Last connections, imports and recalls under settings that a shared node must not have. */
@NullMarked
@Tag("integrations")
@Timeout(120)
@BesideOthers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangedSettingsTest {
    private final Path file = Files.writeString(NodeProcess.work().resolve("changed-settings.yaml"), "{}");
    private final NodeProcess node = start("changed-settings", "tenancy.attribute=org", "tenancy.required=false");

    ChangedSettingsTest() throws Exception {}

    private NodeProcess start(String name, String... settings) throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess started = NodeProcess.startBy(
                NodeProcess.withConfiguration(file),
                name,
                ports[0],
                ports[1],
                NodeProcess.newData(name),
                List.of(settings));
        started.awaitReady();
        return started;
    }

    @AfterAll
    void stop() throws InterruptedException {
        node.kill();
    }

    private Wire connect(String clientId, String user, JsonObject attributes) throws IOException {
        node.put(
                "/api/v1/users/" + user,
                JsonObject.of("password", "secret", "attributes", attributes).encode());
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V311, clientId, true);
        wire.send(new ConnectBytes(Mqtt.V311, clientId)
                .resume()
                .userName(Bytes.utf8(user))
                .password(Bytes.utf8("secret"))
                .bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private void leave(Wire wire, String clientId) throws Exception {
        wire.disconnect();
        Waiting.untilDone(
                "the client is offline",
                () -> assertThat(node.get("/api/v1/clients?state=away")).contains(clientId));
    }

    private String covey(int status, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--management", "http://127.0.0.1:" + node.managementPort()));
        return CoveyCommand.run(status, "", all);
    }

    private void hideUserNames(boolean hidden) throws Exception {
        Files.writeString(file, "log: {hide-user-names: " + hidden + "}");
        node.hangUp();
        Waiting.untilDone(
                "the record from before the setting follows it",
                () -> assertThat(node.get("/api/v1/clients/early/last-connection"))
                        .contains(hidden ? "[redacted]" : "token-1"));
    }

    @Test
    void hiddenUserNamesAreNeitherStoredNorShown() throws Exception {
        leave(connect("early", "token-1", JsonObject.of()), "early");
        assertThat(node.get("/api/v1/clients/early/last-connection")).contains("token-1");

        hideUserNames(true);
        leave(connect("late", "token-2", JsonObject.of()), "late");

        assertThat(Stream.of("clients/early/last-connection", "clients").map(path -> node.get("/api/v1/" + path)))
                .allSatisfy(shown -> assertThat(shown).contains("[redacted]").doesNotContain("token-"));
        assertThat(covey(0, "clients", "--csv")).contains("early").doesNotContain("token-");
        assertThat(node.get("/api/v1/clients?user=token-*")).doesNotContain("early", "late");
        assertThat(node.get("/api/v1/explain?client=early")).contains("[redacted]");
        assertThat(node.get("/api/v1/explain?client=late"))
                .contains("[redacted]")
                .doesNotContain("token-");
        assertThat(Stream.of("clients/late", "sessions/late").map(path -> node.get("/api/v1/" + path)))
                .allSatisfy(shown -> assertThat(shown).contains("[redacted]").doesNotContain("token-"));
        hideUserNames(false);
        assertThat(node.get("/api/v1/clients/late/last-connection")).contains("[redacted]");
    }

    @Test
    void aRecallTakesItsTenantFromTheClient() throws Exception {
        leave(connect("dev-1", "acme", JsonObject.of("org", "acme")).subscribe("firmware/#", 1), "dev-1");
        try (Wire backend = connect("backend", "acme", JsonObject.of("org", "acme"))) {
            for (List<String> options : List.of(
                    List.of("--client", "$tenants/acme/dev-1", "firmware/#"),
                    List.of("--sessions", "$tenants/acme/dev-*", "firmware/#"),
                    List.of("--client", "$tenants/acme/dev-1", "$tenants/+/firmware/#"))) {
                backend.publish("firmware/2", "update", 1);
                assertThat(covey(0, "recall", options.get(0), options.get(1), "--filter", options.get(2)))
                        .contains("recalled 1 message");
            }
        }
    }

    @Test
    void aRecallReportsRetainedMessagesAndRejectsAnUnknownClient() {
        for (String topic : List.of("tariff/it's", "tariff/night", "$tenants/beta/tariff/day")) {
            covey(0, "publish", topic, "1", "--retain");
        }

        assertThat(covey(0, "recall", "--filter", "tariff/#", "--dry-run")).contains("2 retained messages");
        assertThat(covey(0, "recall", "--filter", "tariff/it's"))
                .contains("1 retained message,", "covey retained 'tariff/it'\\''s' --delete");
        assertThat(covey(0, "recall", "--filter", "tariff/#", "--tenant", "beta"))
                .contains("1 retained message,", "covey retained '$tenants/beta/tariff/#' --delete");
        assertThat(covey(0, "recall", "--id", "other")).doesNotContain("retained");
        assertThat(covey(2, "recall", "--filter", "tariff/#", "--client", "typo"))
                .contains("the client 'typo' has no session");
        covey(0, "retained", "tariff/#", "--delete");
        assertThat(covey(0, "recall", "--filter", "tariff/#")).doesNotContain("retained");
    }

    @Test
    void aRecallByIdNamesTheTopicsOfItsRetainedMessages() {
        JsonObject message = JsonObject.of("topic", "$tenants/gamma/price/1", "payload", "1", "qos", 1, "retain", true);
        node.post("/api/v1/publish", message.encode());
        message.put("topic", "$tenants/gamma/price/2")
                .put(
                        "properties",
                        JsonObject.of(
                                "userProperties", JsonArray.of(JsonObject.of("name", "message-id", "value", "p2"))));
        assertThat(node.post("/api/v1/publish", message.encode())).doesNotContain("error");

        assertThat(covey(0, "recall", "--id", "p2", "--tenant", "gamma"))
                .contains("1 retained message,", "covey retained '$tenants/gamma/price/2' --delete");
        assertThat(covey(0, "recall", "--id", "p2")).doesNotContain("retained");
    }

    @Test
    void aClientThatNeverConnectedHasNoDisconnect() {
        covey(0, "sessions", "boxed", "--create", "--subscribe", "cmd/boxed");

        assertThat(covey(0, "clients", "boxed", "--silent", "0s", "--csv"))
                .contains("never connected")
                .doesNotContainPattern("\\d{4}-\\d\\d-\\d\\d");
        assertThat(new JsonObject(node.get("/api/v1/clients/boxed")).getString("disconnectedAt"))
                .isNull();
    }

    @Test
    void anItemIsImportedOnceItIsValid() {
        assertThat(importRetained("tooLarge".repeat(300_000))).containsOnly("invalid", "imported");
        assertThat(importRetained("tooLarge".repeat(300_000))).containsOnly("invalid", "earlier");
        assertThat(importRetained("fits")).containsOnly("imported", "earlier");
    }

    /** Imports enough further items that the bucket of the first one gets some. */
    private List<String> importRetained(String firstPayload) {
        JsonArray items = new JsonArray();
        IntStream.rangeClosed(1, 1_000)
                .forEach(number -> items.add(JsonObject.of(
                        "number",
                        number,
                        "kind",
                        "retained",
                        "messages",
                        JsonArray.of(JsonObject.of(
                                "topic", "old/" + number, "payload", number == 1 ? firstPayload : "fits", "qos", 1)))));
        JsonArray outcomes = new JsonObject(node.post(
                        "/api/v1/migration",
                        JsonObject.of("importId", "a", "items", items).encode()))
                .getJsonArray("outcomes");
        return IntStream.range(0, outcomes.size())
                .mapToObj(i -> outcomes.getJsonObject(i).getString("status"))
                .toList();
    }
}
