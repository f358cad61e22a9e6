package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.KeyDefaults;
import io.covey.it.Authority;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Records the data and names of this build for {@code scripts/record-release}. Data is archived as SIGKILL leaves it. */
final class FixtureRecorder {
    private static final long NEVER_EXPIRES = 0xFFFF_FFFFL;
    private static final int IN_FLIGHT = 10;
    private static final byte[][] PROPERTIES = {
        Prop.contentType("text/plain"),
        Prop.responseTopic("antwort/ü"),
        Prop.correlationData(1, 2, 0, 255),
        Prop.user("größe", "1"),
        Prop.user("größe", "2")
    };

    private final FixtureNodes nodes = new FixtureNodes();
    private final Path output;

    private FixtureRecorder(Path output) {
        this.output = output;
    }

    /** Takes the root of the repository and the output directory. */
    public static void main(String[] args) throws IOException, InterruptedException {
        System.setProperty("covey.root", args[0]);
        FixtureRecorder recorder = new FixtureRecorder(Path.of(args[1]));
        try {
            recorder.recordOneNode(NodeProcess.newData("one-node"));
            recorder.recordThreeNodes(NodeProcess.newData("three-nodes"));
            recorder.recordFeatures(NodeProcess.newData("features"));
            recorder.recordQueues(NodeProcess.newData("queues"));
            recorder.recordFleet(NodeProcess.newData("fleet"));
            recorder.recordOutcomes(NodeProcess.newData("outcomes"));
            recorder.recordOwners(NodeProcess.newData("owners"));
            recorder.recordNames();
        } finally {
            recorder.nodes.kill();
        }
    }

    /** Returns a payload of the features fixture. Those of {@code long/1} are large enough for the queues to spill. */
    static String payload(String topic, int n) {
        return "{\"n\": " + n + (topic.equals("long/1") ? ", \"pad\": \"" + "x".repeat(4_000) + "\"}" : "}");
    }

    private void recordNames() throws IOException {
        Files.write(output.resolve("names.txt"), PublicNames.ofThisBuild());
        Files.write(
                Release.KEYS,
                KeyDefaults.all().entrySet().stream()
                        .map(setting -> setting.getKey() + "\t'" + setting.getValue() + "'")
                        .toList());
    }

    private void recordOneNode(Path directory) throws IOException, InterruptedException {
        NodeProcess node = nodes.start(directory);
        storeClients();
        String backup = output.resolve("one.backup").toString();
        CoveyCommand.run(
                0, "", List.of("backup", "--management=http://127.0.0.1:" + node.managementPort(), "--to=" + backup));
        Authority.run(List.of("xz", backup));
        killAndArchive(directory, "one-node.tar.xz");
    }

    private void recordThreeNodes(Path directory) throws IOException, InterruptedException {
        nodes.startCluster(directory);
        storeClients();
        killAndArchive(directory, "three-nodes.tar.xz");
    }

    /** Stores what {@code clients.tsv} describes. */
    private void storeClients() throws IOException {
        Wire publisher = nodes.probe(0).client("publisher");
        int index = 0;
        for (String[] session : Release.clients("session").toList()) {
            storeSession(index++, session, publisher);
        }
        for (String[] retained : Release.clients("retained").toList()) {
            publisher.retain(retained[1], retained[2], 1, PROPERTIES);
        }
        publisher.retain("zustand/0/0", "deleted", 1).retain("zustand/0/0", "", 1);
        for (int i = 0; i < 3; i++) {
            nodes.probe(i)
                    .accepted(durable("keep-share-" + i))
                    .subscribe("$share/gruppe/auftrag/#", 1)
                    .disconnect();
        }
        for (String[] message : Release.clients("shared").toList()) {
            publisher.publish("auftrag/1", message[1], 1);
        }
        for (String[] handshake : Release.clients("unreleased").toList()) {
            Wire client = nodes.probe(index++).accepted(connect(handshake));
            client.send(client.make.publish(handshake[3], handshake[4], 2, Release.UNRELEASED_ID))
                    .next(Packet.PUBREC);
            client.disconnect();
        }
    }

    private void storeSession(int index, String[] session, Wire publisher) throws IOException {
        Probe probe = nodes.probe(index);
        probe.accepted(connect(session))
                .subscribe("lager/" + index + "/+", 2)
                .subscribe("lager/" + index + "/#", 1)
                .subscribe("alle/hinweise", 1)
                .disconnect();
        for (int n = 0; n < 12; n++) {
            int qos = 1 + (index + n) % 2;
            publisher.publish("lager/" + index + "/regal", index + "/" + n + "/q" + qos, qos, PROPERTIES);
        }
        if (!session[3].isEmpty()) {
            // Interrupts one QoS 2 delivery before PUBCOMP, and leaves the other messages unacknowledged.
            Wire client = probe.accepted(connect(session), true);
            for (int n = 0; n < 12; n++) {
                client.next(Packet.PUBLISH);
            }
            client.send(client.make.acknowledge(Packet.PUBREC, Integer.parseInt(session[3])))
                    .next(Packet.PUBREL);
            client.disconnect();
        }
    }

    private void recordFeatures(Path directory) throws IOException, InterruptedException {
        NodeProcess node = nodes.startWithFeatures(directory);
        JsonObject sink = JsonObject.of("sinks.hook.sql", "SELECT payload.n AS n FROM \"short/#\"");
        assertAccepted(node.patch("/api/v1/configuration", sink.encode()));
        Probe probe = nodes.probe(0);
        Map<String, String> filters =
                Map.of("reader", "long/#", "worker", "$share/workers/long/#", "hashed-worker", "$share/hashed/short/#");
        for (Map.Entry<String, String> client : filters.entrySet()) {
            probe.accepted(durable(client.getKey()))
                    .subscribe(client.getValue(), 1)
                    .disconnect();
        }
        Wire publisher = probe.accepted(new ConnectBytes(Mqtt.V5, "device"));
        for (int n = 0; n < 12_000; n++) {
            publisher.publish("long/1", payload("long/1", n), 1);
        }
        for (int n = 0; n < 300; n++) {
            publisher.publish("short/1", payload("short/1", n), 1);
        }
        Waiting.until("the queues have spilled", () -> NodeMetrics.of(node).sum("covey_spill_messages") > 12_000);
        for (String clientId : filters.keySet()) {
            Wire client = probe.accepted(durable(clientId).with(Prop.receiveMaximum(IN_FLIGHT)), true);
            for (int n = 0; n < IN_FLIGHT; n++) {
                client.next(Packet.PUBLISH);
            }
        }
        assertAccepted(node.post("/api/v1/bans", "{\"type\": \"client\", \"value\": \"flooder\"}"));
        assertAccepted(node.put("/api/v1/roles/meter", "{\"rules\": [\"allow publish meters/%u\"]}"));
        assertAccepted(node.put("/api/v1/users/meter-1", "{\"password\": \"example\", \"roles\": [\"meter\"]}"));
        publisher.retain("$delayed/10/later", "due", 1);
        killAndArchive(directory, "features.tar.xz");
    }

    private void recordQueues(Path directory) throws IOException, InterruptedException {
        Probe tenant = nodes.startWithTenant(directory);
        NodeProcess node = nodes.get(0);
        assertAccepted(node.put("/api/v1/groups/jobs", "{\"filter\": \"jobs/#\", \"max-deliveries\": \"3\"}"));
        JsonObject session = JsonObject.of("subscriptions", JsonArray.of("cmd/#"), "expirySeconds", NEVER_EXPIRES);
        assertAccepted(node.put("/api/v1/sessions/meter-1", session.encode()));
        tenant.accepted(durable("meter-1")).subscribe("cmd/#", 1).disconnect();

        Wire worker = nodes.probe(0).client("worker").subscribe("$share/jobs/jobs/#", 1);
        Wire publisher = nodes.probe(0).client("publisher").publish("jobs/bad", "poison", 1);
        worker.send(worker.make.acknowledge(
                Packet.PUBACK, worker.next(Packet.PUBLISH).id(), 0x80));
        Waiting.until(
                "the job is a dead letter",
                () -> node.get("/api/v1/groups/jobs/dead-letters").contains("poison"));
        worker.disconnect();

        Wire tenantPublisher = tenant.client("publisher").retain("status", "acme", 1);
        for (int n = 0; n < 200; n++) {
            publisher.publish("jobs/1", Integer.toString(n), 1).publish("cmd/1", Integer.toString(n), 1);
            tenantPublisher.publish("cmd/1", "acme" + n, 1);
        }
        killAndArchive(directory, "queues.tar.xz");
    }

    private void recordFleet(Path directory) throws IOException, InterruptedException {
        new FleetFixture(nodes, directory).store();
        killAndArchive(directory, FleetFixture.ARCHIVE);
    }

    private void recordOutcomes(Path directory) throws IOException, InterruptedException {
        OutcomesFixture.restoreInto(nodes, directory);
        new OutcomesFixture(nodes, directory).store();
        killAndArchive(directory, OutcomesFixture.ARCHIVE);
    }

    private void recordOwners(Path directory) throws IOException, InterruptedException {
        new OwnersFixture(nodes, directory).store();
        killAndArchive(directory, OwnersFixture.ARCHIVE);
    }

    /** Writes to the log until every bucket has a new snapshot, and the first segment is deleted. */
    static void compactLog(Probe probe, Path directory) throws IOException, InterruptedException {
        Path first = directory.resolve("data/log-0000000000000000.seg");
        assertThat(first).exists();
        String payload = "x".repeat(500_000);
        Wire filler = probe.accepted(durable("filler"), false).subscribe("filler", 1);
        for (int n = 0; n < 150; n++) {
            filler.publish("filler", payload, 1).receive("filler", payload);
        }
        filler.disconnect();
        Waiting.until("the log is compacted", () -> Files.notExists(first));
    }

    private static ConnectBytes connect(String[] client) {
        return client[2].equals("5") ? durable(client[1]) : new ConnectBytes(Mqtt.V311, client[1]).resume();
    }

    static ConnectBytes durable(String clientId) {
        return new ConnectBytes(Mqtt.V5, clientId).resume().with(Prop.sessionExpiry(NEVER_EXPIRES));
    }

    /** Parses the body of a REST response, and fails if it reports an error. */
    static JsonObject assertAccepted(String response) {
        JsonObject body = new JsonObject(response);
        assertThat(body.getMap()).doesNotContainKey("error");
        return body;
    }

    private void killAndArchive(Path directory, String archive) throws IOException, InterruptedException {
        nodes.kill();
        String file = output.resolve(archive).toString();
        // The disk reserve holds no data, and does not compress.
        Authority.run(List.of("tar", "-cJf", file, "--exclude=covey.reserve", "-C", directory.toString(), "."));
    }
}
