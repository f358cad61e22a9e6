package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.sink.KafkaServer;
import io.covey.it.source.SourceTopic;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Rebalances and a killed reader queue each record of a Kafka source once and in order. */
@NullMarked
final class KafkaSourceFailover implements FailoverCheck {
    private static final String PATH = "/api/v1/sources/killed";
    private static final int DEVICES = 20;

    private final FailoverSite site;
    private final SourceTopic topic;
    private int rounds;

    KafkaSourceFailover(FailoverSite site, KafkaServer kafka) throws Exception {
        this.site = site;
        topic = site.keep(new SourceTopic(kafka, "killed", 6));
    }

    @Override
    public void prepare() throws Exception {
        site.configure("sources.killed", topic.settings());
        NodeProcess node = site.node(0);
        for (int i = 0; i < DEVICES; i++) {
            device(node, i).subscribe("killed/" + i, 1).disconnect();
        }
        produceUntil(() -> readers(node) == 3);
        node.post(PATH + "/pause");
        produceUntil(() -> readers(node) == 0);
        node.post(PATH + "/resume");
        produceUntil(() -> readers(node) == 3);
    }

    @Override
    public void beforeKill(int victim) throws Exception {
        produceUntil(() -> readers(site.node(victim)) == 3);
    }

    @Override
    public void afterKill(int victim) throws Exception {
        produceUntil(() -> true);
        for (int i = 0; i < DEVICES; i++) {
            topic.sendLater("" + i, Bytes.utf8("last")).get();
        }
    }

    @Override
    public void verify(int victim) throws Exception {
        NodeProcess survivor = site.node(victim + 1);
        Waiting.untilDone("the survivors have read everything", () -> {
            assertThat(readers(survivor)).isEqualTo(2);
            assertThat(new JsonObject(survivor.get(PATH)).getLong("lag")).isZero();
        });
        for (int i = 0; i < DEVICES; i++) {
            Wire device = device(site.node(victim + 2), i);
            for (int round = 0; round < rounds; round++) {
                device.receive("killed/" + i, "" + round);
            }
            device.receive("killed/" + i, "last");
        }
    }

    private Wire device(NodeProcess node, int number) throws IOException {
        return site.connect(node, "actuator-" + number);
    }

    /** Returns the number of nodes that read, or -1 while only some partitions have a reader. */
    private static long readers(NodeProcess node) {
        List<Optional<String>> nodes = new JsonObject(node.get(PATH))
                .getJsonArray("partitions").stream()
                        .map(partition -> Optional.ofNullable(((JsonObject) partition).getString("node")))
                        .distinct()
                        .toList();
        return nodes.size() > 1 && nodes.contains(Optional.empty())
                ? -1
                : nodes.stream().flatMap(Optional::stream).count();
    }

    /** Produces a few records per device until the condition holds, and some just before it returns. */
    private void produceUntil(BooleanSupplier condition) {
        Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .pollInterval(Duration.ofMillis(250))
                .until(() -> {
                    boolean done = condition.getAsBoolean();
                    for (int i = 0; i < 2 * DEVICES; i++) {
                        var unused =
                                topic.sendLater("" + i % DEVICES, Bytes.utf8(Integer.toString(rounds + i / DEVICES)));
                    }
                    rounds += 2;
                    return done;
                });
    }
}
