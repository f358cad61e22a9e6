package io.covey.it.receipts;

import static io.covey.it.receipts.ReceiptNode.nextReceipt;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import io.covey.it.messaging.PreparedFleet;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Delivery receipts, waiting publishes and sender properties on one node. */
@NullMarked
@Timeout(120)
@BesideOthers
class ReceiptsTest {
    private static final int RESPONSE_TOPIC = 0x08;
    private static final int USER_PROPERTY = 0x26;
    private static final int WAITING_MAX = 200;

    private static ReceiptNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new ReceiptNode(List.of(
                "mqtt.sender-property-topics=signed/#",
                "groups.jobs.filter=cmd/jobs",
                "groups.jobs.max-deliveries=1",
                "groups.jobs.ack-timeout=1",
                "sinks.echo.type=republish",
                "sinks.echo.topic=cmd/echo",
                "sinks.echo.qos=1",
                "sinks.echo.sql=SELECT id FROM \"$events/delivery_dropped\" WHERE id = 'echoed'"));
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop();
    }

    private static byte[] id(String id) {
        return Prop.user("message-id", id);
    }

    @ParameterizedTest
    @CsvSource({"V311, true", "V311, false", "V5, true", "V5, false"})
    void aPublishWaitsForTheAcknowledgementOrANamedResponse(Mqtt mqtt, boolean persistent) throws Exception {
        String name = "pump-" + mqtt + persistent;
        ConnectBytes connect = new ConnectBytes(mqtt, name);
        Wire device = node.connect("device", mqtt, persistent ? connect.persistent() : connect)
                .subscribe(name, 2);
        for (int qos = 1; qos <= 2; qos++) {
            var result = node.await("{'topic': '%s', 'payload': 'stop', 'qos': %d}".formatted(name, qos));
            device.receive(name, "stop", qos);
            assertThat(result.get()).contains("'outcome':'acknowledged'", name);
        }
        Wire observer = node.observe("backend");
        device.retain("reply/" + name, "stale", 1);
        var result = node.await("{'topic': '%s', 'until': 'response', 'properties': {'responseTopic': 'reply/%s'}}"
                .formatted(name, name));
        device.receive(name, "");
        device.publish("reply/" + name, "fresh", 0);
        assertThat(result.get()).contains("'outcome':'responded'", "fresh");
        assertThat(nextReceipt(observer)).endsWith(name + " acknowledged");
    }

    @Test
    void aTenantsDeviceConnectsLateAndResponds() throws Exception {
        node.connect("acme", "late").subscribe("late", 1).disconnect();
        Wire acme = node.observe("acme");
        Wire beta = node.observe("beta");
        var result = node.await(
                "{'topic': '$tenants/acme/late', 'until': 'response', 'properties': {'correlationData': 'AQ=='}}");
        Waiting.until(
                "the command is queued",
                () -> node.process
                        .get("/api/v1/clients/%24tenants%2Facme%2Flate/queue")
                        .contains("message-id"));
        Wire device = node.connect("acme", "late");
        String topic = (String) device.receive("late", "").all(RESPONSE_TOPIC).get(0);
        node.connect("beta", "late").publish(topic, "foreign", 1, Prop.correlationData(1));
        device.publish(topic, "uncorrelated", 1, Prop.correlationData(2))
                .publish(topic, "mine", 1, Prop.correlationData(1));
        assertThat(result.get()).contains("'payload':'mine'");
        assertThat(nextReceipt(acme)).endsWith("late acknowledged");

        result = node.await(
                "{'topic': '$tenants/acme/late', 'until': 'response', 'properties': {'responseTopic': 're'}}");
        assertThat(device.receive("late", "").all(RESPONSE_TOPIC)).containsExactly("re");
        device.publish("re", "local", 1);
        assertThat(result.get()).contains("'payload':'local'");

        result = node.await("{'topic': '$tenants/acme/late', 'clientId': '$tenants/acme/late'}");
        device.send(device.make.acknowledge(
                Packet.PUBACK, device.next(Packet.PUBLISH).id(), 0x83));
        assertThat(result.get()).contains("'outcome':'rejected'");
        assertThat(node.await("{'topic': '$tenants/acme/nobody'}").get()).contains("no_subscribers");
        beta.quiet();
    }

    @Test
    void theTimeoutIsUnknownAndExpiresTheMessage() throws Exception {
        node.connect("device", "asleep").subscribe("asleep", 1).disconnect();
        Wire observer = node.observe("backend");
        assertThat(GroupClients.covey(3, node.process, "publish asleep x --wait ack --timeout 1"))
                .contains("unknown reason=timeout");
        Wire device = node.connect("device", "asleep").quiet();
        assertThat(nextReceipt(observer)).endsWith("asleep dropped expired");
        device.quiet();
        assertThat(GroupClients.covey(1, node.process, "publish nobody x --wait response"))
                .contains("dropped reason=no_subscribers");
    }

    @Test
    void aTokenThatOnlyPublishesReadsNothing() throws Exception {
        JsonObject grant = JsonObject.of("name", "app", "role", "publish", "topics", List.of("own/#"));
        String[] token = {
            "Authorization",
            "Bearer " + new JsonObject(node.process.post("/api/v1/tokens", grant.encode())).getString("token")
        };
        assertThat(node.await("{'topic': 'own/1'}", token).get()).startsWith("200");
        assertThat(node.await("{'topic': 'other'}", token).get()).startsWith("403");
        assertThat(node.await("{'topic': 'own/1', 'until': 'response'}", token).get())
                .startsWith("403");
        assertThat(node.await("{'topic': 'own/1', 'qos': 0}").get()).startsWith("400");
    }

    @Test
    void waitingRequestsAreBounded() throws Exception {
        node.connect("device", "busy").subscribe("busy", 1).disconnect();
        var results = IntStream.range(0, WAITING_MAX)
                .mapToObj(i -> node.await("{'topic': 'busy', 'timeoutSeconds': 100}"))
                .toList();
        Waiting.until(
                "all wait",
                () -> new JsonObject(node.process.get("/api/v1/clients/busy")).getInteger("queueMessages")
                        == WAITING_MAX);
        assertThat(node.await("{'topic': 'busy'}").get()).startsWith("429");
        node.connect("device", Mqtt.V5, new ConnectBytes(Mqtt.V5, "busy"));
        assertThat(results).allSatisfy(result -> assertThat(result.get()).contains("'outcome':'dropped'"));
        assertThat(node.await("{'topic': 'busy'}").get()).startsWith("200");
    }

    @Test
    void subscribersSeeTheTrueSender() throws Exception {
        Wire reader = node.connect("backend", "reader").subscribe("signed/#", 1);
        byte[] forged = Bytes.join(Prop.user("Sender-Username", "root"), Prop.user("sender-client-id", "root"));
        for (Mqtt mqtt : List.of(Mqtt.V5, Mqtt.V311)) {
            byte[][] properties = mqtt == Mqtt.V5 ? new byte[][] {forged} : new byte[0][];
            node.connect(
                            "device",
                            mqtt,
                            new ConnectBytes(mqtt, "sender").will("signed/will", "x", 1, false, properties))
                    .publish("signed/live", "x", 0, properties)
                    .publish("$delayed/1/signed/later", "x", 1, properties)
                    .drop();
            for (int i = 0; i < 3; i++) {
                Packet message = reader.next(Packet.PUBLISH);
                reader.accept(message);
                assertThat(message.all(USER_PROPERTY).toString())
                        .as(message.topic())
                        .matches("\\[sender-client-id=sender, sender-username=device, received-at=\\d{13}]");
            }
        }
    }

    @Test
    void aClientCannotPassForTheRestApi() throws Exception {
        Wire reader = node.connect("backend", "auditor").subscribe("signed/who", 1);
        node.connect("device", "$operator").publish("signed/who", "x", 1);
        assertThat(reader.receive("signed/who", "x").all(USER_PROPERTY).toString())
                .contains("sender-client-id=$client/$operator");
        node.process.post("/api/v1/publish", "{\"topic\": \"signed/who\"}");
        assertThat(reader.receive("signed/who", "").all(USER_PROPERTY).toString())
                .contains("sender-client-id=$operator");
        reader.disconnect();

        Wire observer = node.observe("backend");
        node.connect("device", "$operator").publish("cmd/forged", "x", 1);
        assertThat(observer.next(Packet.PUBLISH).text()).contains("\"from_clientid\":\"$client/$operator\"");
    }

    @Test
    void aPublishReturnsItsIdAndARetryIsDeliveredOnce() throws Exception {
        Wire device = node.connect("device", "once").subscribe("cmd/once", 1);
        Wire observer = node.observe("backend");
        JsonObject request = JsonObject.of("topic", "cmd/once");
        String id = new JsonObject(node.process.post("/api/v1/publish", request.encode())).getString("id");
        device.receive("cmd/once", "");
        assertThat(nextReceipt(observer)).isEqualTo(id + " once acknowledged");
        request.put(
                "properties",
                JsonObject.of("userProperties", List.of(JsonObject.of("name", "message-id", "value", id))));
        assertThat(new JsonObject(node.process.post("/api/v1/publish", request.encode())).getBoolean("duplicate"))
                .isTrue();
        assertThat(node.await(request.put("timeoutSeconds", 1).encode()).get())
                .contains("'outcome':'unknown'", "'duplicate':true");
        device.quiet();
    }

    @Test
    void explainNamesAForgottenReaderAndWaitsContinue() throws Exception {
        ReceiptNode small = new ReceiptNode(List.of("mqtt.queue.messages=2", "mqtt.queue.overflow=drop-newest"));
        try {
            small.connect("backend", "forgotten")
                    .subscribe("$events/delivery_dropped", 2)
                    .disconnect();
            Waiting.until("explain names the reader", () -> {
                small.process.post("/api/v1/publish", "{\"topic\": \"cmd/nobody\"}");
                return small.process.get("/api/v1/explain?client=app").contains("forgotten is full");
            });
            assertThat(small.await("{'topic': 'cmd/nobody'}").get()).contains("no_subscribers");
        } finally {
            small.stop();
        }
    }

    @Test
    void explainNamesAFullSinkAndWaitsContinue() throws Exception {
        ReceiptNode small = new ReceiptNode(List.of(
                "sinks.audit.type=http",
                "sinks.audit.url=http://127.0.0.1:" + LoopbackPorts.free(1)[0] + "/",
                "sinks.audit.queue-bytes=1MiB",
                "sinks.audit.sql=SELECT * FROM \"$events/delivery_dropped\""));
        try {
            String request = JsonObject.of("topic", "cmd/" + "x".repeat(50_000)).encode();
            Waiting.until("explain names the sink", () -> {
                small.process.post("/api/v1/publish", request);
                return small.process.get("/api/v1/explain?client=app").contains("$sink/audit is full");
            });
            assertThat(small.await("{'topic': 'cmd/nobody'}").get()).contains("no_subscribers");
        } finally {
            small.stop();
        }
    }

    @Test
    void aConnectedReaderWithASmallQueueGetsEveryReceipt() throws Exception {
        int count = 8_000;
        ReceiptNode small = new ReceiptNode(List.of("mqtt.queue.messages=1000", "mqtt.queue.overflow=drop-newest"));
        try {
            Wire reader = small.connect("backend", "reader").subscribe("$events/delivery_dropped", 1);
            for (int i = 0; i < count / 1_000; i++) {
                small.connect("device", "d" + i).subscribe("cmd/d" + i, 1).disconnect();
            }
            String batch = "{\"messages\": [%s]}";
            for (int i = 0; i < count / 100; i++) {
                String message = JsonObject.of("topic", "cmd/d" + i / 10).encode();
                small.process.post(
                        "/api/v1/publish/batch", batch.formatted(String.join(",", Collections.nCopies(100, message))));
            }
            for (int i = 0; i < count / 1_000; i++) { // a clean start drops the device's commands
                small.connect("device", Mqtt.V5, new ConnectBytes(Mqtt.V5, "d" + i));
            }
            Set<String> ids = new HashSet<>();
            while (ids.size() < count) {
                Packet receipt = reader.next(Packet.PUBLISH);
                reader.accept(receipt);
                assertThat(ids.add(new JsonObject(receipt.text()).getString("id")))
                        .isTrue();
            }
        } finally {
            small.stop();
        }
    }

    @Test
    void aTransientSessionHasOutcomes() throws Exception {
        Wire observer = node.observe("backend");
        Wire backend = node.connect("backend", "backend");
        Wire device = node.connect("device", Mqtt.V5, new ConnectBytes(Mqtt.V5, "t"))
                .subscribe("cmd/t", 1)
                .subscribe("cmd/t0", 0);
        backend.publish("cmd/t0", "x", 1, id("a"));
        device.receive("cmd/t0", "x");
        assertThat(nextReceipt(observer)).isEqualTo("a t unconfirmed qos0");
        backend.publish("cmd/t", "x", 1, id("b"));
        device.send(device.make.acknowledge(
                Packet.PUBACK, device.next(Packet.PUBLISH).id(), 0x80));
        assertThat(nextReceipt(observer)).startsWith("b t rejected");
        backend.publish("cmd/t", "x", 1, id("c"));
        device.next(Packet.PUBLISH);
        device.drop();
        assertThat(nextReceipt(observer)).startsWith("c t unconfirmed");
    }

    @Test
    void aDeclaredGroupReportsItsDeadLetters() throws Exception {
        Wire observer = node.observe("backend");
        Wire backend = node.connect("backend", "backend").publish("cmd/jobs", "good", 1, id("good"));
        Wire worker = node.connect("device", Mqtt.V5, new ConnectBytes(Mqtt.V5, "worker"))
                .subscribe("$share/jobs/cmd/jobs", 1);
        worker.receive("cmd/jobs", "good");
        assertThat(nextReceipt(observer)).isEqualTo("good worker acknowledged");
        backend.publish("cmd/jobs", "bad", 1, id("bad"));
        worker.next(Packet.PUBLISH);
        assertThat(nextReceipt(observer)).isEqualTo("bad worker dropped dead_letter");
        worker.drop();

        worker = node.connect("device", Mqtt.V5, new ConnectBytes(Mqtt.V5, "worker"))
                .subscribe("$share/jobs/cmd/jobs", 1);
        node.process.post("/api/v1/groups/jobs/dead-letters/replay");
        worker.receive("cmd/jobs", "bad");
        backend.publish("cmd/jobs", "next", 1, id("next"));
        worker.receive("cmd/jobs", "next");
        assertThat(nextReceipt(observer)).as("the receipt after a replay").isEqualTo("next worker acknowledged");
    }

    @Test
    void aPreparedSessionAndADelayedMessageHaveOutcomes() throws Exception {
        Wire observer = node.observe("backend");
        PreparedFleet fleet = new PreparedFleet("new-", 1);
        fleet.prepare(node.process);
        node.connect("backend", "backend")
                .publish(fleet.topic(0), "x", 2, id("now"))
                .publish("$delayed/1/" + fleet.topic(0), "x", 1, id("later"));
        Wire device = node.connect("device", fleet.clientId(0));
        for (String id : List.of("now", "later")) {
            device.receive(fleet.topic(0), "x");
            assertThat(nextReceipt(observer)).isEqualTo(id + " new-0 acknowledged");
        }
    }

    @Test
    void aRepublishedReceiptGetsNoReceipt() throws Exception {
        Wire observer = node.observe("backend");
        Wire reader =
                node.connect("backend", "echo").subscribe("cmd/echo", 1).publish("cmd/nobody", "x", 1, id("echoed"));
        assertThat(nextReceipt(observer)).isEqualTo("echoed dropped no_subscribers");
        reader.receive("cmd/echo", "{\"id\":\"echoed\"}", 1);
        reader.publish("cmd/echo", "x", 1, id("next")).receive("cmd/echo", "x");
        assertThat(nextReceipt(observer)).isEqualTo("next echo acknowledged");
    }
}
