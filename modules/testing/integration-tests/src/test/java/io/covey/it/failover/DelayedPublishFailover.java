package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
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
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Delayed messages obey the ACL, can be listed and cancelled, and survive the kill of the node that accepted them. */
@NullMarked
final class DelayedPublishFailover implements FailoverCheck {
    private static final String PATH = "/api/v1/delayed";
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int PUBLISHERS = 12;

    private final FailoverSite site;
    private final Path backup;
    private final List<String> sent = new ArrayList<>();
    private @Nullable Wire subscriber;

    DelayedPublishFailover(FailoverSite site, Path backup) {
        this.site = site;
        this.backup = backup;
    }

    @Override
    public void prepare() throws Exception {
        site.configure("access.rules", List.of("access.rules=deny publish secret/#\nallow all"));
    }

    @Override
    public void beforeKill(int victim) throws Exception {
        Probe doomed = site.keep(site.cluster.probe(victim, Mqtt.V5));
        Probe surviving = site.keep(site.cluster.probe((victim + 1) % site.cluster.size(), Mqtt.V5));
        Wire planner = doomed.accepted(doomed.connect("planner").persistent());
        int id = planner.nextId();
        planner.send(planner.make.publish("$delayed/1/secret/x", "denied", 1, id));
        assertThat(planner.next(Packet.PUBACK, id).code()).isEqualTo(NOT_AUTHORIZED);
        for (String topic : List.of("later/1", "later/2", "later/3")) {
            planner.publish("$delayed/3600/" + topic, "x", 1);
        }
        subscriber =
                surviving.accepted(surviving.connect("reader").persistent()).subscribe("soon", 2);
        List<Wire> publishers = new ArrayList<>();
        for (int i = 0; i < PUBLISHERS; i++) { // their buckets are spread over all nodes
            publishers.add(doomed.client("p" + i));
            sent.add("m" + i);
        }
        for (int i = 0; i < PUBLISHERS; i++) {
            publishers.get(i).publish("$delayed/3/soon", sent.get(i), 2);
        }
    }

    @Override
    public void afterKill(int victim) throws Exception {
        Wire reader = Objects.requireNonNull(subscriber);
        assertThat(receive(reader)).containsExactlyInAnyOrderElementsOf(sent);
        assertListedAndCancelled(site.node(victim + 2), backup);
        reader.quiet();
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
        Waiting.until(
                "the cancellation is audited",
                () -> node.get("/api/v1/audit")
                        .contains("cancels the delayed messages to later/#; 2 delayed messages"));
    }

    private static String covey(NodeProcess node, String... options) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("delayed", "--management", "http://127.0.0.1:" + node.managementPort()));
        command.addAll(List.of(options));
        return CoveyCommand.run(0, "", command);
    }
}
