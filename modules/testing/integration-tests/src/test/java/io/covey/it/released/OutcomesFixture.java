package io.covey.it.released;

import static io.covey.it.released.FixtureRecorder.assertAccepted;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.Partitions;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.MapAssert;

/**
 * Stores and checks the data that format version 14 adds. Each kind is stored in two stages, whose names are part of
 * its client ids and topics: before a compaction of the log, and after it. The constants describe the data of published
 * releases, so they must not change.
 */
final class OutcomesFixture {
    static final String ARCHIVE = "outcomes.tar.xz";

    private static final String SNAPSHOT = "snapshot";
    private static final String LOG = "log";

    private static final String ACKED = "$events/message_acked";
    private static final String DROPPED = "$events/delivery_dropped";

    /** The file beside the data directory that has the expected {@code covey-restored-from} header. */
    private static final String LINEAGE = "lineage.txt";

    private static final int QUEUE_LIMIT = 20;
    private static final int RECEIPTS = QUEUE_LIMIT + 2;
    private static final int SPILLED = 12;
    private static final long CENTURY_SECONDS = 100L * 365 * 24 * 3600;

    /** Larger than a partition's share of {@code mqtt.retained.bytes}. */
    private static final String LARGE_PAYLOAD = "x".repeat(500_000);

    /** The Template "motor" with the alias 1. Its member "offset" has the alias 2 and the data type Int32. */
    private static final String BIRTH = "121c0a056d6f746f7210012013" + "92010e120c0a066f666673657410022003";

    /** The value -7 for that member, with aliases only. */
    private static final String DATA = "120f1001" + "92010a1208100250f9ffffff0f";

    private final Path directory;
    private final NodeProcess node;
    private final Probe tenant;
    private final Probe global;

    /** Starts a node on the directory. */
    OutcomesFixture(FixtureNodes nodes, Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        tenant = nodes.startWithTenant(
                directory,
                "auth.allow-anonymous=true",
                "access.rules=allow subscribe $events/#, $share/#; allow all",
                "tenancy.backends=backend",
                "mqtt.receipt-topics=tracked/#",
                "mqtt.queue.messages=" + QUEUE_LIMIT,
                "mqtt.queue.overflow=drop-oldest",
                "mqtt.bucket.bytes=16MB",
                "mqtt.retained.bytes=8MB",
                "mqtt.sparkplug-aware=true",
                "sinks.members.type=republish",
                "sinks.members.topic=members/${node}",
                // Fails for every message, so that the dead letter keeps the message and its declarations.
                "sinks.members.sql=SELECT spb_decode(payload) AS p, json_decode(payload) AS invalid"
                        + " FROM \"spBv1.0/+/NDATA/+\"");
        node = nodes.get(0);
        global = nodes.probe(0);
    }

    /** Fills an empty directory from the backup of another node, so that its cluster has a lineage. */
    static void restoreInto(FixtureNodes nodes, Path directory) throws IOException, InterruptedException {
        Path original = NodeProcess.newData("original");
        Path file = original.resolve("original.backup");
        download(nodes.start(original.resolve("data")), HttpResponse.BodyHandlers.ofFile(file));
        nodes.kill();
        CoveyCommand.run(
                0, "", List.of("restore", "--from=" + file, "--data=" + directory.resolve("data"), "--node=n0"));
    }

    void store() throws IOException, InterruptedException {
        Files.writeString(directory.resolve(LINEAGE), lineage());
        for (String user : List.of("app", "backend")) {
            assertAccepted(node.put("/api/v1/users/" + user, "{\"password\": \"example\"}"));
        }
        connect(global, "observer", false)
                .subscribe(ACKED, 2)
                .subscribe(DROPPED, 2)
                .disconnect();
        storeFullReaders();

        store(SNAPSHOT);
        FixtureRecorder.compactLog(global, directory);
        store(LOG);
        for (int n = 0; n < RECEIPTS; n++) {
            tenant.accepted(new ConnectBytes(Mqtt.V5, "meter-" + n)).disconnect();
        }
        awaitQueued("$tenants/acme/reader-log", RECEIPTS);
    }

    private void store(String stage) throws IOException, InterruptedException {
        Wire sender = global.accepted(user("sender", "app"));
        storeReported(stage, sender);
        storeSent(stage, sender);
        storeSpilled(stage, sender);
        storeBroadcast(stage, sender);
        storeGroup(stage, sender);
        storeDeadLetters(stage);
        storeRestPublishes(stage);
        storeRetained(stage, sender);
        storeTemplate(stage, sender);
        sender.disconnect();
    }

    void check() throws IOException, InterruptedException {
        Observer observer = new Observer(connect(global, "observer", true));
        JsonObject rule = JsonObject.of(
                "sinks.members.sql",
                "FOREACH spb_decode(payload) AS p, p.metrics[1].template_value.metrics AS m"
                        + " DO nth(4, split(topic, '/')) AS node, m.name AS name, m.value AS value"
                        + " FROM \"spBv1.0/+/NDATA/+\"");
        assertAccepted(node.patch("/api/v1/configuration", rule.encode()));
        for (String stage : List.of(SNAPSHOT, LOG)) {
            checkReported(stage, observer);
            checkSent(stage, observer);
            checkSpilled(stage, observer);
            checkBroadcast(stage, observer);
            checkGroup(stage, observer);
            checkDeadLetters(stage);
            checkRestPublishes(stage);
            checkRetained(stage);
            checkTemplate(stage);
            checkFullReader(stage);
        }
        observer.assertNoOtherReceipt();
        checkLineage();
    }

    /** Leaves a message queued for redelivery that has already ended as unconfirmed. */
    private void storeReported(String stage, Wire sender) throws IOException, InterruptedException {
        String id = "reported-" + stage;
        int receipts = queued("observer");
        Wire device = connect(global, id, false).subscribe("tracked/" + id, 1);
        sender.publish("tracked/" + id, id, 1, messageId(id), Prop.messageExpiry(2));
        device.next(Packet.PUBLISH);
        device.disconnect();
        awaitQueued("observer", receipts + 1);
    }

    private void checkReported(String stage, Observer observer) throws IOException {
        String id = "reported-" + stage;
        observer.expect(id, "unconfirmed", "expired").containsEntry("clientid", id);
        connect(global, id, true).receive("tracked/" + id, id);
    }

    /** Leaves one message that the device may have received, and one that it has not. */
    private void storeSent(String stage, Wire sender) throws IOException {
        String id = "sent-" + stage;
        Wire device = global.accepted(user(id, "app").resume().with(Prop.sessionExpiry(0xFFFF_FFFFL)));
        device.subscribe("tracked/" + id, 1);
        sender.publish("tracked/" + id, "first", 1, messageId(id));
        device.next(Packet.PUBLISH);
        device.disconnect();
        sender.publish("tracked/" + id, "second", 1, messageId("un" + id));
    }

    private void checkSent(String stage, Observer observer) throws IOException {
        String id = "sent-" + stage;
        global.accepted(user(id, "app")).disconnect();
        observer.expect(id, "unconfirmed", "clean_start")
                .containsEntry("clientid", id)
                .containsEntry("username", "app");
        observer.expect("un" + id, "dropped", "clean_start").containsEntry("clientid", id);
    }

    /** Spills two queues that share their messages. The first starts with a sent message that can expire. */
    private void storeSpilled(String stage, Wire sender) throws IOException, InterruptedException {
        String id = "spilled-" + stage;
        List<String> devices = neighbours(id, stage, 2);
        Wire first = connect(global, devices.get(0), false).subscribe("tracked/" + id, 1);
        sender.publish("tracked/" + id, id, 1, messageId(id), Prop.messageExpiry(CENTURY_SECONDS));
        first.next(Packet.PUBLISH);
        first.subscribe(id, 1).disconnect();
        connect(global, devices.get(1), false).subscribe(id, 1).disconnect();
        double before = NodeMetrics.of(node).sum("covey_spill_messages");
        for (int n = 0; n < SPILLED; n++) {
            sender.publish(id, n + LARGE_PAYLOAD, 1);
        }
        Waiting.until("the queues have spilled", () -> NodeMetrics.of(node).sum("covey_spill_messages") > before + 2);
    }

    private void checkSpilled(String stage, Observer observer) throws IOException {
        String id = "spilled-" + stage;
        List<String> devices = neighbours(id, stage, 2);
        global.accepted(new ConnectBytes(Mqtt.V5, devices.get(0))).disconnect();
        observer.expect(id, "unconfirmed", "clean_start").containsEntry("clientid", devices.get(0));
        Wire second = connect(global, devices.get(1), true);
        for (int n = 0; n < SPILLED; n++) {
            second.receive(id, n + LARGE_PAYLOAD);
        }
        second.quiet().disconnect();
    }

    /** Leaves a tracked message in a broadcast log. */
    private void storeBroadcast(String stage, Wire sender) throws IOException {
        String id = "broadcast-" + stage;
        for (String device : neighbours(id, stage, 40)) {
            connect(global, device, false).subscribe("tracked/" + id, 1).disconnect();
        }
        sender.publish("tracked/" + id, id, 1, messageId(id));
    }

    private void checkBroadcast(String stage, Observer observer) throws IOException {
        String id = "broadcast-" + stage;
        String device = neighbours(id, stage, 1).get(0);
        connect(global, device, true).receive("tracked/" + id, id);
        observer.expect(id, "acknowledged", "").containsEntry("clientid", device);
    }

    /** Leaves a message that a member has received and returned to its group. */
    private void storeGroup(String stage, Wire sender) throws IOException, InterruptedException {
        String id = "returned-" + stage;
        declare(id, "tracked/" + id);
        Wire member = global.client("member").subscribe("$share/" + id + "/tracked/" + id, 1);
        sender.publish("tracked/" + id, id, 1, messageId(id));
        member.next(Packet.PUBLISH);
        member.disconnect();
    }

    private void checkGroup(String stage, Observer observer) throws IOException {
        String id = "returned-" + stage;
        assertAccepted(node.delete("/api/v1/groups/" + id + "?force=true"));
        observer.expect(id, "unconfirmed", "no_member");
    }

    /** Leaves the dead letter of one tenant, and purges that of another. */
    private void storeDeadLetters(String stage) throws IOException, InterruptedException {
        String id = "failed-" + stage;
        declare(id, "$tenants/+/" + id);
        Wire member = global.accepted(user("member-" + stage, "backend"));
        member.subscribe("$share/" + id + "/$tenants/+/" + id, 1);
        for (String name : List.of("other", "acme")) {
            member.publish("$tenants/" + name + "/" + id, name, 1);
            member.send(member.make.acknowledge(
                    Packet.PUBACK, member.next(Packet.PUBLISH).id(), 0x80));
        }
        Waiting.until("both are dead letters", () -> deadLetters("groups/" + id).size() == 2);
        member.disconnect();
        assertAccepted(node.delete("/api/v1/groups/" + id + "/dead-letters?tenant=acme"));
    }

    private void checkDeadLetters(String stage) {
        JsonArray letters = deadLetters("groups/failed-" + stage);
        assertThat(letters).hasSize(1);
        assertThat(letters.getJsonObject(0).getMap())
                .containsEntry("clientId", "member-" + stage)
                .containsEntry("payload", "other");
    }

    /**
     * Stores a message id and a response lock. Both expire within minutes, so the check shows only that their buckets
     * are readable, and that the retry has not been queued.
     */
    private void storeRestPublishes(String stage) throws IOException {
        String id = "rest-" + stage;
        Wire device = connect(global, id, false).subscribe(id, 1);
        JsonObject wait =
                restPublish(id, "wait-" + stage).put("until", "response").put("timeoutSeconds", 1);
        wait.getJsonObject("properties").put("responseTopic", "replies/" + id);
        assertAccepted(
                node.post("/api/v1/publish/wait", wait.put("clientId", id).encode()));
        device.receive(id, "wait-" + stage);
        device.disconnect();

        String request = restPublish(id, id).encode();
        assertAccepted(node.post("/api/v1/publish", request));
        assertThat(new JsonObject(node.post("/api/v1/publish", request)).getMap())
                .containsEntry("duplicate", true);
    }

    private void checkRestPublishes(String stage) throws IOException {
        String id = "rest-" + stage;
        Wire device = connect(global, id, true);
        assertAccepted(node.post("/api/v1/publish", restPublish(id, "new").encode()));
        device.receive(id, id);
        device.receive(id, "new");
        device.disconnect();
    }

    /** Updates two retained messages at QoS 0. One update is rejected, which deletes the old value. */
    private static void storeRetained(String stage, Wire sender) throws IOException {
        sender.retain(stage + "/updated", "old", 1).retain(stage + "/updated", "new", 0);
        sender.retain(stage + "/rejected", "old", 1).retain(stage + "/rejected", LARGE_PAYLOAD, 0);
    }

    private void checkRetained(String stage) throws IOException {
        Wire reader = global.client("retained").subscribe(stage + "/rejected", 0);
        reader.subscribe(stage + "/updated", 0).receive(stage + "/updated", "new");
        reader.quiet().disconnect();
    }

    /** Leaves a dead letter with the members of a Template, which the current birth no longer declares. */
    private void storeTemplate(String stage, Wire sender) throws IOException, InterruptedException {
        int before = deadLetters("sinks/members").size();
        publishHex(sender, "spBv1.0/plant/NBIRTH/" + stage, BIRTH);
        publishHex(sender, "spBv1.0/plant/NDATA/" + stage, DATA);
        Waiting.until("the rule has failed", () -> deadLetters("sinks/members").size() > before);
        publishHex(sender, "spBv1.0/plant/NBIRTH/" + stage, "0801");
    }

    private void checkTemplate(String stage) throws IOException {
        Wire reader = global.client("members").subscribe("members/#", 1);
        assertAccepted(node.post("/api/v1/sinks/members/dead-letters/replay?limit=1"));
        reader.receive("members/" + stage, "{\"node\":\"" + stage + "\",\"name\":\"offset\",\"value\":-7}");
        reader.disconnect();
    }

    /**
     * Fills the first reader beyond its limit, and leaves each meter a message whose receipt fills the second later.
     * The readers belong to a tenant, so that they do not slow down the other tracked messages.
     */
    private void storeFullReaders() throws IOException, InterruptedException {
        connect(tenant, "reader-" + SNAPSHOT, false)
                .subscribe(ACKED, 2)
                .subscribe("notice/" + SNAPSHOT, 1)
                .disconnect();
        connect(tenant, "reader-" + LOG, false)
                .subscribe(DROPPED, 2)
                .subscribe("notice/" + LOG, 1)
                .disconnect();
        List<Wire> meters = new ArrayList<>();
        for (int n = 0; n < RECEIPTS; n++) {
            meters.add(connect(tenant, "meter-" + n, false).subscribe("tracked/all", 1));
        }
        tenant.client("sender").publish("tracked/all", "first", 1).publish("tracked/all", "second", 1);
        for (Wire meter : meters) {
            meter.receive("tracked/all", "first");
            meter.disconnect();
        }
        awaitQueued("$tenants/acme/reader-snapshot", RECEIPTS);
    }

    /** Checks that {@code drop-oldest} drops no receipt for another message. */
    private void checkFullReader(String stage) throws IOException {
        tenant.client("publisher").publish("notice/" + stage, "dropped", 1).disconnect();
        Wire reader = connect(tenant, "reader-" + stage, true);
        List<String> meters = new ArrayList<>();
        for (int n = 0; n < RECEIPTS; n++) {
            Packet receipt = reader.next(Packet.PUBLISH);
            assertThat(receipt.topic()).isEqualTo(stage.equals(SNAPSHOT) ? ACKED : DROPPED);
            meters.add(new JsonObject(receipt.text()).getString("clientid"));
            reader.accept(receipt);
        }
        assertThat(meters).doesNotHaveDuplicates();
        reader.quiet().disconnect();
    }

    private void checkLineage() throws IOException, InterruptedException {
        assertThat(lineage()).isEqualTo(Files.readString(directory.resolve(LINEAGE)));
    }

    private String lineage() throws IOException, InterruptedException {
        return download(node, HttpResponse.BodyHandlers.discarding())
                .headers()
                .firstValue("covey-restored-from")
                .orElseThrow(() -> new AssertionError("the cluster has no lineage"));
    }

    private static <T> HttpResponse<T> download(NodeProcess node, HttpResponse.BodyHandler<T> body)
            throws IOException, InterruptedException {
        URI backup = URI.create("http://127.0.0.1:" + node.managementPort() + "/api/v1/backup");
        return HttpClient.newHttpClient()
                .send(node.authorized(HttpRequest.newBuilder(backup)).build(), body);
    }

    private void declare(String group, String filter) {
        JsonObject settings = JsonObject.of("filter", filter, "max-deliveries", "3");
        assertAccepted(node.put("/api/v1/groups/" + group, settings.encode()));
    }

    private JsonArray deadLetters(String owner) {
        String response = node.get("/api/v1/" + owner + "/dead-letters");
        assertAccepted(response);
        return new JsonObject(response).getJsonArray("deadLetters");
    }

    private int queued(String clientId) {
        String response = node.get("/api/v1/sessions/" + clientId.replace("/", "%2F"));
        return new JsonObject(response).getJsonObject("queue").getInteger("messages");
    }

    private void awaitQueued(String clientId, int count) throws InterruptedException {
        Waiting.until(clientId + " has " + count + " receipts", () -> queued(clientId) == count);
    }

    /** Returns client ids in one of the 31 partitions. The stages use different ones. */
    private static List<String> neighbours(String prefix, String stage, int count) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> prefix + "-" + i)
                .filter(id -> Partitions.ofClient(id, 31) == (stage.equals(SNAPSHOT) ? 1 : 2))
                .limit(count)
                .toList();
    }

    private static JsonObject restPublish(String topic, String id) {
        JsonArray properties = JsonArray.of(JsonObject.of("name", "message-id", "value", id));
        return JsonObject.of(
                "topic", topic, "payload", id, "qos", 1, "properties", JsonObject.of("userProperties", properties));
    }

    private static void publishHex(Wire client, String topic, String hex) throws IOException {
        int id = client.nextId();
        int qos1 = 2;
        client.send(client.make.publish(
                        qos1, Bytes.text(topic), id, HexFormat.of().parseHex(hex)))
                .next(Packet.PUBACK, id);
    }

    private static byte[] messageId(String id) {
        return Prop.user("message-id", id);
    }

    private static Wire connect(Probe probe, String clientId, boolean sessionPresent) throws IOException {
        return probe.accepted(FixtureRecorder.durable(clientId), sessionPresent);
    }

    private static ConnectBytes user(String clientId, String name) {
        return new ConnectBytes(Mqtt.V5, clientId).userName(Bytes.utf8(name)).password(Bytes.utf8("example"));
    }

    /** Reads receipts, which have no order, and fails if a message has two. */
    private static final class Observer {
        private final Wire client;
        private final Map<String, JsonObject> unclaimed = new HashMap<>();

        Observer(Wire client) {
            this.client = client;
        }

        /** Waits for a receipt, and checks its outcome and sender. An empty reason stands for none. */
        MapAssert<String, Object> expect(String id, String outcome, String reason) throws IOException {
            while (!unclaimed.containsKey(id)) {
                Packet packet = client.next(Packet.PUBLISH);
                client.accept(packet);
                JsonObject receipt = new JsonObject(packet.text());
                assertThat(unclaimed.put(receipt.getString("id"), receipt))
                        .as("an earlier outcome than " + receipt)
                        .isNull();
            }
            return assertThat(requireNonNull(unclaimed.remove(id)).getMap())
                    .containsEntry("outcome", outcome)
                    .containsEntry("reason", reason.isEmpty() ? null : reason)
                    .containsEntry("from_clientid", "sender")
                    .containsEntry("from_username", "app");
        }

        void assertNoOtherReceipt() throws IOException {
            client.quiet();
            assertThat(unclaimed).containsOnlyKeys("wait-" + SNAPSHOT, "wait-" + LOG);
        }
    }
}
