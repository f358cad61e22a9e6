package io.covey.it.released;

import static io.covey.it.released.FixtureRecorder.assertAccepted;
import static io.covey.it.released.FixtureRecorder.durable;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Stores and checks the data that format version 15 adds, in the two stages of {@link OutcomesFixture}. The constants
 * describe the data of published releases, so they must not change. Histories and last connections are kept for at most
 * ten years, which limits the life of an archive.
 */
final class OwnersFixture {
    static final String ARCHIVE = "owners.tar.xz";

    private static final String SNAPSHOT = "snapshot";
    private static final String LOG = "log";

    /** The file beside the data directory that has the times and token secrets of the recording. */
    private static final String EXPECTED = "expected.json";

    private static final String RULES = "allow subscribe $events/#, $share/history-snapshot/#, $share/history-log/#;"
            + " allow user timer publish later/#; deny publish later/#; allow all";

    private static final long TEN_YEARS_SECONDS = 315_360_000;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int SPILLED = 400;
    private static final int QUEUE_LIMIT = 500;
    private static final int RETAINED = 1_200;
    private static final String PADDING = "x".repeat(16_000);

    private final Path directory;
    private final NodeProcess node;
    private final Probe probe;
    private final JsonObject expected = new JsonObject();

    /** Starts a node on the directory. */
    OwnersFixture(FixtureNodes nodes, Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        node = nodes.start(
                directory.resolve("data"),
                "auth.allow-anonymous=true",
                "access.rules=deny subscribe inbox/+/secret; " + RULES,
                "mqtt.receipt-topics=tracked/#",
                "mqtt.bucket.bytes=16MB",
                "mqtt.queue.messages=" + QUEUE_LIMIT,
                "mqtt.last-seen.retention=" + TEN_YEARS_SECONDS,
                "validations.numbers.topics=numbers/#",
                "validations.numbers.schema={\"type\": \"number\"}");
        probe = nodes.probe(0);
    }

    void store() throws IOException, InterruptedException {
        for (String user : List.of("ann", "bob", "timer")) {
            assertAccepted(node.put("/api/v1/users/" + user, "{\"password\": \"example\"}"));
        }
        store(SNAPSHOT);
        FixtureRecorder.compactLog(probe, directory);
        store(LOG);
        Files.writeString(directory.resolve(EXPECTED), expected.encode());
        storeDelayed();
    }

    private void store(String stage) throws IOException, InterruptedException {
        Wire sender = probe.client("sender");
        storeOwners(stage, sender);
        storeLastConnections(stage);
        storeWithheld(stage, sender);
        storeRewind(stage, sender);
        storeRecall(stage, sender);
        storeRetainedCursor(stage, sender);
        storeDeadLetters(stage, sender);
        assertThat(importSession(stage)).contains("\"imported\"");
        storeRehashedUser(stage);
        storeTokensAndBan(stage);
        sender.retain("tracked/" + stage, "retained", 1, Prop.user("message-id", stage));
        sender.disconnect();
    }

    void check() throws IOException, InterruptedException {
        expected.mergeIn(new JsonObject(Files.readString(directory.resolve(EXPECTED))));
        for (String stage : List.of(SNAPSHOT, LOG)) {
            checkLastConnections(stage);
            checkOwners(stage);
            checkRewind(stage);
            checkRecall(stage);
            checkRetainedCursor(stage);
            checkDeadLetters(stage);
            checkImport(stage);
            checkRehashedUser(stage);
            checkTokensAndBan(stage);
            checkRetainedReceipt(stage);
        }
        receiveAll(probe.accepted(durable("later"), true), "later/allowed", "due");
        checkWithheld();
    }

    /** Leaves a session and a group of their creator, and a session that the operator has given to another user. */
    private void storeOwners(String stage, Wire sender) throws IOException {
        String id = "owned-" + stage;
        Wire creator = probe.accepted(as("ann", durable(id)));
        creator.subscribe(id, 1).subscribe(shared(id + "-jobs"), 1).disconnect();
        probe.accepted(as("ann", durable("given-" + stage))).subscribe(id, 1).disconnect();
        assertAccepted(
                node.post("/api/v1/clients/given-" + stage + "/actions", "{\"action\": \"bind\", \"to\": \"bob\"}"));
        sender.publish(id, "private", 1);
    }

    private void checkOwners(String stage) throws IOException {
        String id = "owned-" + stage;
        Wire stranger = probe.accepted(as("bob", probe.connect("stranger")));
        assertThat(stranger.subscribeFor(shared(id + "-jobs"), 1)).isEqualTo(NOT_AUTHORIZED);
        probe.accepted(as("ann", probe.connect("colleague"))).subscribe(shared(id + "-jobs"), 1);

        probe.send(as("bob", durable(id))).connectRefused(NOT_AUTHORIZED);
        probe.accepted(as("ann", durable(id)), true).receive(id, "private");
        probe.send(as("ann", durable("given-" + stage))).connectRefused(NOT_AUTHORIZED);
        probe.accepted(as("bob", durable("given-" + stage)), true).receive(id, "private");
    }

    /** Leaves the last connection of a client whose session has ended. That of a session is from {@link #storeOwners}. */
    private void storeLastConnections(String stage) throws IOException, InterruptedException {
        probe.accepted(as("ann", new ConnectBytes(Mqtt.V5, "visitor-" + stage))).disconnect();
        for (String id : List.of("owned-" + stage, "visitor-" + stage)) {
            Waiting.until(id + " is offline", () -> lastConnection(id).getValue("disconnectedAt") != null);
            expected.put(id, lastConnection(id).getString("disconnectedAt"));
        }
    }

    private void checkLastConnections(String stage) {
        for (String id : List.of("owned-" + stage, "visitor-" + stage)) {
            JsonObject last = lastConnection(id);
            assertThat(last.getMap())
                    .containsEntry("user", "ann")
                    .containsEntry("listener", "tcp")
                    .containsEntry("disconnectReason", "normal");
            assertThat(last.getString("address")).contains("127.0.0.1");
            assertThat(Instant.parse(last.getString("disconnectedAt")))
                    .isCloseTo(Instant.parse(expected.getString(id)), within(Duration.ofSeconds(5)));
        }
    }

    private void storeWithheld(String stage, Wire sender) throws IOException {
        String inbox = "inbox/" + stage;
        Wire reader = probe.accepted(durable("withheld-" + stage)).subscribe(inbox + "/#", 1);
        sender.publish(inbox + "/secret", "1", 1).publish(inbox + "/secret", "2", 1);
        sender.publish(inbox + "/public", "3", 1);
        reader.receive(inbox + "/public", "3");
        reader.disconnect();
    }

    /** Checks that the messages are withheld until the ACL allows them. */
    private void checkWithheld() throws IOException {
        for (String stage : List.of(SNAPSHOT, LOG)) {
            Wire reader = probe.accepted(durable("withheld-" + stage), true);
            reader.publish("inbox/" + stage + "/public", "4", 1).receive("inbox/" + stage + "/public", "4");
            reader.quiet().disconnect();
        }
        assertAccepted(node.patch(
                "/api/v1/configuration", JsonObject.of("access.rules", RULES).encode()));
        for (String stage : List.of(SNAPSHOT, LOG)) {
            receiveAll(probe.accepted(durable("withheld-" + stage), true), "inbox/" + stage + "/secret", "1", "2");
        }
    }

    /** Leaves a history, a rewind of it that waits for a member, and a backlog. */
    private void storeRewind(String stage, Wire sender) throws IOException {
        String id = "history-" + stage;
        JsonObject settings = JsonObject.of("filter", id, "history", Long.toString(TEN_YEARS_SECONDS));
        assertAccepted(node.put("/api/v1/groups/" + id, settings.encode()));
        Wire worker = probe.client("worker").subscribe(shared(id), 1);
        sender.publish(id, "1", 1).publish(id, "2", 1);
        receiveAll(worker, id, "1", "2");
        sender.publish(id, "3", 1);
        rewind(id);
    }

    private void checkRewind(String stage) throws IOException, InterruptedException {
        String id = "history-" + stage;
        receiveAll(probe.client("worker").subscribe(shared(id), 1), id, "1", "2", "3");
        Waiting.untilDone("the first rewind is complete", () -> rewind(id));
        receiveAll(probe.client("worker").subscribe(shared(id), 1), id, "1", "2", "3");
    }

    /** Recalls every seventh message of a spilled queue, which splits its runs. */
    private void storeRecall(String stage, Wire sender) throws IOException, InterruptedException {
        String id = "recalled-" + stage;
        probe.accepted(durable(id)).subscribe(id + "/#", 1).disconnect();
        double before = NodeMetrics.of(node).sum("covey_spill_messages");
        for (int n = 0; n < SPILLED; n++) {
            sender.publish(id + (n % 7 == 0 ? "/wrong" : "/right"), n + PADDING, 1);
        }
        Waiting.until("the queue has spilled", () -> NodeMetrics.of(node).sum("covey_spill_messages") > before + 50);
        assertThat(new JsonObject(node.post("/api/v1/recall?filter=" + id + "/wrong")).getMap())
                .containsEntry("recalled", Math.ceilDiv(SPILLED, 7));
    }

    private void checkRecall(String stage) throws IOException {
        String id = "recalled-" + stage;
        Wire device = probe.accepted(durable(id), true);
        for (int n = 0; n < SPILLED; n++) {
            if (n % 7 != 0) {
                device.receive(id + "/right", n + PADDING);
            }
        }
        device.quiet().disconnect();
    }

    /** Leaves a subscription with more retained messages than its session's queue holds. */
    private void storeRetainedCursor(String stage, Wire sender) throws IOException {
        String id = "cursor-" + stage;
        for (int n = 0; n < RETAINED; n++) {
            sender.retain(id + "/" + n, Integer.toString(n), 1);
        }
        Wire reader = probe.accepted(durable(id).with(Prop.receiveMaximum(1))).subscribe(id + "/#", 1);
        reader.next(Packet.PUBLISH);
        reader.disconnect();
    }

    private void checkRetainedCursor(String stage) throws IOException {
        Wire reader = probe.accepted(durable("cursor-" + stage), true);
        Set<String> topics = new HashSet<>();
        while (topics.size() < RETAINED) {
            Packet message = reader.next(Packet.PUBLISH);
            assertThat(message.topic()).isEqualTo("cursor-" + stage + "/" + message.text());
            assertThat(topics.add(message.topic())).as(message.topic()).isTrue();
            reader.accept(message);
        }
        reader.quiet().disconnect();
    }

    /** Leaves an interrupted job and the backlog of an abandoned group, and an invalid message. */
    private void storeDeadLetters(String stage, Wire sender) throws IOException, InterruptedException {
        String id = "abandoned-" + stage;
        Wire member = probe.accepted(new ConnectBytes(Mqtt.V5, id).with(Prop.receiveMaximum(1)));
        member.subscribe(shared(id), 2);
        sender.publish(id, "interrupted", 2).publish(id, "waiting", 1);
        member.next(Packet.PUBLISH);
        member.disconnect();
        Waiting.untilDone(
                "both are dead letters",
                () -> assertThat(backlog(id, "payload")).hasSize(2));
        probe.accepted(new ConnectBytes(Mqtt.V311, "invalid-" + stage))
                .publish("numbers/1", stage, 1)
                .disconnect();
    }

    private void checkDeadLetters(String stage) throws IOException {
        String id = "abandoned-" + stage;
        assertThat(backlog(id, "clientId", "payload", "reason"))
                .anyMatch(letter -> letter.startsWith(id + " interrupted the delivery was interrupted"));
        Wire member = probe.client("member").subscribe(shared(id), 1);
        String[] payloads = backlog(id, "payload").toArray(String[]::new);
        assertThat(payloads).containsExactlyInAnyOrder("interrupted", "waiting");
        assertAccepted(node.post(backlogPath(id) + "/replay"));
        receiveAll(member, id, payloads);
        assertThat(list("/api/v1/dead-letters/invalid.messages", "deadLetters", "clientId", "payload"))
                .contains("invalid-" + stage + " " + stage);
    }

    /** Checks that the QoS 2 flows of both directions continue, and that the import does not run twice. */
    private void checkImport(String stage) throws IOException {
        String id = "imported-" + stage;
        assertThat(importSession(stage)).contains("\"earlier\"");
        probe.send(as("bob", durable(id))).connectRefused(NOT_AUTHORIZED);
        Wire device = probe.accepted(as("ann", durable(id)), true);
        assertThat(device.receive(id, "", 2).id()).isEqualTo(7);
        device.send(device.make.publish(id, "duplicate", 2, Release.UNRELEASED_ID))
                .next(Packet.PUBREC);
        device.send(device.make.acknowledge(Packet.PUBREL, Release.UNRELEASED_ID))
                .next(Packet.PUBCOMP);
        receiveAll(device.publish(id, "new", 1), id, "new");
    }

    /** Imports a session with one unfinished QoS 2 flow in each direction, and returns the response. */
    private String importSession(String stage) {
        return node.post("/api/v1/migration", """
                {"importId": "%1$s", "items": [{"number": 1, "kind": "session", "clientId": "%1$s",
                  "session": {"expirySeconds": 4294967295, "user": "ann", "subscriptions": [{"filter": "%1$s", "qos": 2}],
                    "firstPacketId": 7, "lastPacketId": 7, "unreleasedPacketIds": [%2$d]},
                  "messages": [{"topic": "%1$s", "qos": 2, "packetId": 7}]}]}
                """.formatted("imported-" + stage, Release.UNRELEASED_ID));
    }

    private void storeRehashedUser(String stage) throws IOException, InterruptedException {
        importWeakHash(stage);
        probe.accepted(as("weak-" + stage, probe.connect("weak"))).disconnect();
        Waiting.until("the password is rehashed", () -> hasBcrypt(stage));
    }

    /** Checks the new hash, and that importing the old one again does not bring it back. */
    private void checkRehashedUser(String stage) throws IOException {
        importWeakHash(stage);
        assertThat(hasBcrypt(stage)).isTrue();
        probe.accepted(as("weak-" + stage, probe.connect("weak"))).disconnect();
        probe.send(as("weak-" + stage, probe.connect("weak")).password(Bytes.utf8("wrong")))
                .connectRefused(0x86); // Bad User Name or Password
    }

    private void importWeakHash(String stage) {
        JsonObject file = JsonObject.of("passwordFile", "weak-" + stage + ":" + FleetFixture.HASH);
        assertAccepted(node.post("/api/v1/users/import", file.encode()));
    }

    private boolean hasBcrypt(String stage) {
        return node.get("/api/v1/export").contains("weak-" + stage + ":$2");
    }

    private void storeTokensAndBan(String stage) {
        createToken("support-" + stage, TEN_YEARS_SECONDS);
        createToken("expired-" + stage, 1);
        JsonObject ban = JsonObject.of("type", "certificate", "value", fingerprint(stage));
        assertAccepted(node.post("/api/v1/bans", ban.encode()));
    }

    private void createToken(String name, long seconds) {
        JsonObject request = JsonObject.of("name", name, "role", "support", "expiresInSeconds", seconds);
        JsonObject created = assertAccepted(node.post("/api/v1/tokens", request.encode()));
        expected.put(name, created.getString("token"));
    }

    private void checkTokensAndBan(String stage) throws IOException, InterruptedException {
        assertThat(status("support-" + stage, "/api/v1/bans")).isEqualTo(200);
        assertThat(status("support-" + stage, "/api/v1/export")).isEqualTo(403);
        assertThat(status("expired-" + stage, "/api/v1/bans")).isEqualTo(401);
        assertThat(list("/api/v1/tokens", "tokens", "name", "role", "expiresAt"))
                .anyMatch(token -> token.matches("support-" + stage + " support \\d{4}-.*"));
        assertThat(list("/api/v1/bans", "bans", "type", "value")).contains("certificate " + fingerprint(stage));
    }

    private int status(String token, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.managementPort() + path))
                .header("Authorization", "Bearer " + expected.getString(token))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    /** Checks that the retained message is still tracked. */
    private void checkRetainedReceipt(String stage) throws IOException {
        Wire observer = probe.client("observer").subscribe("$events/message_acked", 1);
        receiveAll(probe.client("late").subscribe("tracked/" + stage, 1), "tracked/" + stage, "retained");
        assertThat(new JsonObject(observer.next(Packet.PUBLISH).text()).getMap())
                .containsEntry("id", stage);
        observer.disconnect();
    }

    /** Leaves two delayed messages, and revokes the right to one. They are only in the log, because they are due soon. */
    private void storeDelayed() throws IOException {
        probe.accepted(durable("later")).subscribe("later/#", 1).disconnect();
        Wire timer = probe.accepted(as("timer", probe.connect("timer")));
        timer.publish("$delayed/10/later/revoked", "", 1).publish("$delayed/10/later/allowed", "due", 1);
        assertAccepted(node.put("/api/v1/users/timer", "{\"rules\": [\"deny publish later/revoked\"]}"));
        assertThat(node.get("/api/v1/delayed")).contains("later/revoked", "later/allowed");
    }

    private void rewind(String group) {
        assertAccepted(node.post("/api/v1/groups/" + group + "/rewind?from=2020-01-01T00:00:00Z"));
    }

    private JsonObject lastConnection(String clientId) {
        return new JsonObject(node.get("/api/v1/clients/" + clientId + "/last-connection"));
    }

    private List<String> backlog(String group, String... fields) {
        return list(backlogPath(group), "deadLetters", fields);
    }

    /** Returns these fields of each element of a list, separated by spaces. */
    private List<String> list(String path, String name, String... fields) {
        return assertAccepted(node.get(path)).getJsonArray(name).stream()
                .map(item ->
                        Stream.of(fields).map(((JsonObject) item)::getString).collect(joining(" ")))
                .toList();
    }

    /** Receives exactly these messages, and disconnects. */
    private static void receiveAll(Wire client, String topic, String... payloads) throws IOException {
        for (String payload : payloads) {
            client.receive(topic, payload);
        }
        client.quiet().disconnect();
    }

    private static String backlogPath(String group) {
        return "/api/v1/dead-letters/backlogs." + shared(group).replace("/", "%2F");
    }

    private static String shared(String name) {
        return "$share/" + name + "/" + name;
    }

    private static String fingerprint(String stage) {
        return (stage.equals(SNAPSHOT) ? "01" : "02").repeat(32);
    }

    private static ConnectBytes as(String user, ConnectBytes connect) {
        return connect.userName(Bytes.utf8(user)).password(Bytes.utf8("example"));
    }
}
