package io.covey.it.group;

import static io.covey.it.group.GroupClients.connect;
import static io.covey.it.group.GroupClients.covey;
import static io.covey.it.group.GroupClients.join;
import static io.covey.it.group.GroupClients.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.SharedNode;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator does with the history of a group on one node. */
@NullMarked
@Timeout(180)
@BesideOthers
class GroupRewindsTest {
    private static final String FILTER = "$share/orders/orders/#";
    private static final String GROUP = "/api/v1/groups/orders";

    @Test
    @ExtendWith(SharedNode.class)
    void aRewindIsCountedFirstAndItsTokenStartsItOnce(NodeProcess node) throws Exception {
        node.put(GROUP, "{\"filter\": \"orders/#\"}");
        assertThat(node.post(GROUP + "/rewind?from=1h")).contains("has no history", "groups.orders.history");
        node.put(GROUP, "{\"history\": \"7d\"}");
        try (Wire device = connect(node, Mqtt.V5, "device");
                Wire worker = connect(node, Mqtt.V5, "worker").subscribe(FILTER, 1)) {
            device.publish("orders/eu", "a", 1).publish("orders/us", "b", 1).publish("orders/eu", "c", 1);
            assertThat(work(worker, 3)).containsExactly("a", "b", "c");

            assertThat(covey(0, node, "groups orders --rewind 1h --filter orders/eu"))
                    .containsSubsequence("2 messages to deliver again", "rewinding orders by 2 messages");
            assertThat(work(worker, 2)).containsExactly("a", "c");

            String token = new JsonObject(node.post(GROUP + "/rewind?from=1h&dryRun=true"))
                    .getJsonObject("effect")
                    .getString("confirm");
            worker.quiet();
            assertThat(node.post(GROUP + "/rewind?from=2h&confirm=" + token)).contains("another request");
            assertThat(node.post(GROUP + "/rewind?from=1h&confirm=" + token)).contains("\"repeated\" : false");
            assertThat(node.post(GROUP + "/rewind?from=1h&confirm=" + token)).contains("\"repeated\" : true");
            assertThat(work(worker, 3)).containsExactly("a", "b", "c");
            worker.quiet().disconnect();
        }
        assertThat(node.post(GROUP + "/rewind?from=2020-01-01T00:00:00Z&until=1h&dryRun=true"))
                .contains("\"messages\" : 0");
        assertThat(node.post(GROUP + "/rewind?from=yesterday")).contains("from must be an age");
        assertThat(node.post(GROUP + "/rewind?from=2999-01-01T00:00:00Z")).contains("must not be in the future");
        assertThat(covey(2, node, "groups orders --rewind 2999-01-01")).contains("--rewind must not be in the future");
        assertThat(covey(2, node, "groups orders --rewind 1h --until 2h"))
                .contains("--until must not be before the start of the rewind");
        assertThat(node.post(GROUP + "/rewind?from=1h&filter=a/%23/b")).contains("must be a Topic Filter");
        assertThat(node.post(GROUP + "/rewind?from=1h&filter=other")).contains("must match topics of the group");
        assertThat(node.delete(GROUP + "/rewind")).contains("no rewind of the group is running");
        assertThat(node.delete(GROUP)).contains("has a history of 3 messages");
        assertThat(node.delete(GROUP + "?force=true")).contains("\"history\" : 3");
    }

    @Test
    @ExtendWith(SharedNode.class)
    void onlyAChangeThatDeletesTheHistoryReportsIt(NodeProcess node) throws Exception {
        String group = "/api/v1/groups/invoices";
        node.put(group, "{\"filter\": \"invoices/#\", \"history\": \"7d\"}");
        try (Wire device = connect(node, Mqtt.V5, "device")) {
            device.publish("invoices/eu", "a", 1).publish("invoices/us", "b", 1);
        }

        assertThat(node.put(group, "{\"max-age\": \"1h\"}")).doesNotContain("deleted");
        assertThat(node.put(group, "{\"history\": \"0\"}")).contains("needs a confirmation", "2 history messages");
        assertThat(covey(0, node, "groups declare invoices --history 0 --dry-run"))
                .contains("groups.invoices: up to 2 history messages would be deleted", "--confirm ");
        assertThat(covey(2, node, "groups declare invoices --history 0")).contains("nothing was changed", "--yes");
        assertThat(covey(0, node, "groups declare invoices --history 0 --yes"))
                .contains("the history of 2 messages was deleted");
        assertThat(node.delete(group + "?force=true")).contains("\"messages\" : 2");
    }

    @ParameterizedTest
    @Tag("memory")
    @ValueSource(strings = {"storage.max-size=64MiB", "storage.spill=false"})
    void aHistoryBeyondTheLimitsOfItsNodeIsTrimmedAndBlocksNoPublisher(String limit) throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start(
                "history",
                ports[0],
                ports[1],
                List.of(limit, "mqtt.memory-limit=48MiB", "groups.orders.filter=orders/#", "groups.orders.history=7d"));
        String padding = " ".repeat(50_000);
        int published = 2_400;
        try {
            node.awaitReady();
            try (Wire device = connect(node, Mqtt.V5, "device");
                    Wire worker = join(connect(node, Mqtt.V5, "worker"), FILTER)) {
                for (int i = 0; i < published; i++) {
                    device.publish("orders/1", i + padding, 1);
                    work(worker, 1);
                }
                assertThat(node.get("/api/v1/nodes")).doesNotContain("blockingQueues");

                // The node trims in the background, so the history may still shrink after a count.
                int counted = rewind(node, "");
                assertThat(counted).isBetween(100, published / 2);
                List<Integer> received = new ArrayList<>();
                while (!received.contains(published - 1)) {
                    received.add(Integer.parseInt(work(worker, 1).getFirst().strip()));
                }
                Waiting.untilDone(
                        "the rewind is complete",
                        () -> assertThat(node.get(GROUP))
                                .contains("\"state\" : \"complete\"", "\"sent\" : " + received.size() + ","));
                int kept = rewind(node, "&dryRun=true");
                assertThat(kept).isBetween(100, counted);
                assertThat(received)
                        .isSorted()
                        .doesNotHaveDuplicates()
                        .allMatch(each -> each >= published - counted)
                        .containsAll(IntStream.range(published - kept, published)
                                .boxed()
                                .toList());
            }
        } finally {
            node.kill();
        }
    }

    /** Requests a rewind of the whole history, and returns its count of messages. */
    private static int rewind(NodeProcess node, String parameters) throws Exception {
        return new JsonObject(node.post(GROUP + "/rewind?from=1h" + parameters))
                .getJsonObject("effect")
                .getJsonObject("counts")
                .getInteger("messages");
    }
}
