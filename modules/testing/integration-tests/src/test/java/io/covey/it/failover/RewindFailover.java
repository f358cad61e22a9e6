package io.covey.it.failover;

import static io.covey.it.group.GroupClients.connect;
import static io.covey.it.group.GroupClients.covey;
import static io.covey.it.group.GroupClients.join;
import static io.covey.it.group.GroupClients.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A rewind continues in order after a kill in its middle, and a backup file has the history. */
@NullMarked
final class RewindFailover implements FailoverCheck {
    /** With several groups, the victim owns the partition of some. */
    private static final List<String> GROUPS = List.of("audit0", "audit1", "audit2", "audit3");

    /** Larger than what a rewind reads ahead. */
    private static final List<String> JOBS =
            IntStream.range(0, 200).mapToObj(i -> i + " ".repeat(2_000)).toList();

    private static final int BEFORE_KILL = 50;
    private static final byte[] DISCONNECT = {(byte) 0xE0, 0};

    private final FailoverSite site;

    RewindFailover(FailoverSite site) {
        this.site = site;
    }

    @Override
    public void prepare() throws Exception {
        for (String group : GROUPS) {
            assertThat(site.node(0).put("/api/v1/groups/" + group, "{\"filter\": \"audit/#\", \"history\": \"7d\"}"))
                    .contains(filter(group));
        }
        try (Wire device = connect(site.node(1), Mqtt.V5, "auditor")) {
            for (String job : JOBS) {
                device.publish("audit/1", job, 1);
            }
        }
        for (String group : GROUPS) {
            consume(site.node(2), group, JOBS);
        }
    }

    @Override
    public void beforeKill(int victim) throws Exception {
        for (String group : GROUPS) {
            rewind(site.node(victim), group);
            consume(site.node(victim + 1), group, JOBS.subList(0, BEFORE_KILL));
        }
    }

    @Override
    public void afterKill(int victim) throws Exception {
        for (String group : GROUPS) {
            consume(site.node(victim + 2), group, JOBS.subList(BEFORE_KILL, JOBS.size()));
        }
        assertThat(covey(0, site.node(victim + 1), "groups audit0"))
                .contains("history: 200 messages", "last rewind: complete", "sent 200 of 200 messages");
    }

    void verifyRestored(NodeProcess node) throws Exception {
        rewind(node, GROUPS.get(0));
        consume(node, GROUPS.get(0), JOBS);
        GROUPS.forEach(group -> node.delete("/api/v1/groups/" + group + "?force=true"));
    }

    private static void rewind(NodeProcess node, String group) {
        JsonObject started = new JsonObject(node.post("/api/v1/groups/" + group + "/rewind?from=1h"));
        assertThat(started.encode()).contains("\"counts\":{\"messages\":200}");
    }

    private static void consume(NodeProcess node, String group, List<String> expected) throws Exception {
        try (Wire worker = join(connect(node, Mqtt.V5, group + "-worker"), filter(group))) {
            assertThat(work(worker, expected.size())).isEqualTo(expected);
            worker.send(DISCONNECT);
            Packet unread = worker.nextOrEnd(); // closing with unread jobs could discard the acknowledgements
            while (unread != null) {
                unread = worker.nextOrEnd();
            }
        }
        Waiting.untilDone(
                "the worker has left",
                () -> assertThat(new JsonObject(node.get("/api/v1/groups/" + group)).getMap())
                        .containsEntry("members", 0)
                        .containsEntry("leased", 0));
    }

    private static String filter(String group) {
        return "$share/" + group + "/audit/#";
    }
}
