package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.OpenApiDocument;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Delayed messages obey the ACL, can be listed and cancelled, and survive SIGKILL of the node that accepted them. */
@NullMarked
@Timeout(180)
@BesideOthers
class DelayedPublishKilledTest {
    private static final String PATH = "/api/v1/delayed";
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int PUBLISHERS = 12;

    @Test
    void delayedMessagesSurviveTheLossOfANode(@TempDir Path directory)
            throws Exception { // [durable before ack, exactly once]
        List<String> acl = List.of("access.rules=deny publish secret/#\nallow all");
        try (ClusterProcesses cluster = ClusterProcesses.start(3, acl);
                Probe doomed = cluster.probe(0, Mqtt.V5);
                Probe surviving = cluster.probe(1, Mqtt.V5)) {
            Wire planner = doomed.accepted(doomed.connect("planner").persistent());
            int id = planner.nextId();
            planner.send(planner.make.publish("$delayed/1/secret/x", "denied", 1, id));
            assertThat(planner.next(Packet.PUBACK, id).code()).isEqualTo(NOT_AUTHORIZED);
            for (String topic : List.of("later/1", "later/2", "later/3")) {
                planner.publish("$delayed/3600/" + topic, "x", 1);
            }
            Wire reader =
                    surviving.accepted(surviving.connect("reader").persistent()).subscribe("soon", 2);
            List<Wire> publishers = new ArrayList<>();
            List<String> sent = new ArrayList<>();
            for (int i = 0; i < PUBLISHERS; i++) { // their buckets are spread over all nodes
                publishers.add(doomed.client("p" + i));
                sent.add("m" + i);
            }
            for (int i = 0; i < PUBLISHERS; i++) {
                publishers.get(i).publish("$delayed/3/soon", sent.get(i), 2);
            }

            cluster.node(0).kill();

            assertThat(receive(reader)).containsExactlyInAnyOrderElementsOf(sent);
            assertListedAndCancelled(cluster.node(2), directory.resolve("backup"));
            reader.quiet();
        }
    }

    private static List<String> receive(Wire reader) throws IOException {
        List<String> payloads = new ArrayList<>();
        for (int completed = 0; completed < PUBLISHERS; ) {
            Packet packet = reader.next();
            if (packet.type() == Packet.PUBLISH) {
                payloads.add(packet.text());
                reader.send(Bytes.packet(0x50, Bytes.u16(packet.id())));
            } else {
                assertThat(packet.type()).isEqualTo(Packet.PUBREL);
                reader.send(Bytes.packet(0x70, Bytes.u16(packet.id())));
                completed++;
            }
        }
        return payloads;
    }

    private static void assertListedAndCancelled(NodeProcess node, Path backup) throws Exception {
        Waiting.until("all partitions list their messages", () -> node.get(PATH).matches("(?s).*\"total\" *: *3\\b.*"));
        OpenApiDocument document = new OpenApiDocument(node.get("/api/v1/openapi.json"));
        String listed = node.get(PATH + "?filter=later/%2B&limit=1");
        assertThat(document.violations("GET", PATH, 200, listed)).isEmpty();
        JsonObject first = new JsonObject(listed).getJsonArray("messages").getJsonObject(0);
        assertThat(first.getString("topic")).isEqualTo("later/1");

        String one = PATH + "/" + first.getString("id");
        assertThat(document.violations("DELETE", one, 200, node.delete(one))).isEmpty();
        assertThat(node.delete(one)).contains("no delayed message has this id");
        assertThat(node.delete(PATH + "/x")).contains("id must be");
        assertThat(node.delete(PATH)).contains("filter or clientId is required");

        assertThat(covey(node)).contains("later/2", "later/3").doesNotContain("later/1");
        String address = "http://127.0.0.1:" + node.managementPort();
        assertThat(CoveyCommand.run(0, "", List.of("backup", "--to", backup.toString(), "--management", address)))
                .contains(", 2 delayed messages and ");
        assertThat(covey(node, "--filter", "later/#", "--cancel")).contains("cancelled: 2");
        assertThat(new JsonObject(node.get(PATH)).getInteger("total")).isZero();
        Waiting.until("the cancellation is audited", () -> node.get("/api/v1/audit")
                .contains("cancels the delayed messages to later/#; 2 cancelled"));
    }

    private static String covey(NodeProcess node, String... options) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("delayed", "--management", "http://127.0.0.1:" + node.managementPort()));
        command.addAll(List.of(options));
        return CoveyCommand.run(0, "", command);
    }
}
