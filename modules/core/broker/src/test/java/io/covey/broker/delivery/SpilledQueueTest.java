package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.operator.QueueMove;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.spill.SpillPlanner;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients and operators use a queue that is on disk. Every batch spills, and a node loads every few milliseconds. */
class SpilledQueueTest {
    private static final long WEEK_SECONDS = 7 * 24 * 3_600;
    private static final int LOAD_MICROS = 5_000;
    private static final SpillPlanner.Budget BUDGET = new SpillPlanner.Budget(0, 64 << 10, 0);
    private static final List<String> ALL =
            IntStream.range(0, 1_500).mapToObj(i -> "m" + i).toList();

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestCluster.TestNode other = cluster.start(2, 2);
    private boolean diskResponds = true;

    @BeforeEach
    void fillTheQueue() {
        cluster.buckets.spill = new Spill(0, 1_000);
        TestClient old = node.client().connect("old", false, WEEK_SECONDS);
        old.subscribe("a", QoS.EXACTLY_ONCE);
        old.disconnect();
        TestClient writer = node.client().connect("writer", true, 0);
        for (String payload : ALL) {
            writer.publish("a", payload, QoS.EXACTLY_ONCE);
            cluster.time.pass(1);
        }
        cluster.time.pass(500);
        assertThat(spilledMessages()).isEqualTo(ALL.size());
        loadPeriodically();
    }

    private long spilledMessages() {
        return IntStream.range(0, TestCluster.PARTITIONS)
                .mapToLong(
                        partition -> cluster.buckets.owner(partition).spilled().messages())
                .sum();
    }

    private void loadPeriodically() {
        for (int partition = 0; diskResponds && partition < TestCluster.PARTITIONS; partition++) {
            load(partition, cluster.buckets.owner(partition));
        }
        cluster.time.after(LOAD_MICROS, this::loadPeriodically);
    }

    private void load(int partition, Bucket bucket) {
        List<QueuePart> parts = bucket.spilled().plan(BUDGET).stream()
                .map(read -> read.execute(
                        (range, bytesMax) -> chunkAt(partition, range), () -> new PayloadReader(Arrays::copyOfRange)))
                .map(Objects::requireNonNull)
                .toList();
        if (!parts.isEmpty()) {
            node.node.load(partition, new MaintenanceCommand.LoadSpilled(parts), () -> {});
        }
    }

    private List<Chunk> chunkAt(int partition, ChunkRange wanted) {
        return cluster.buckets.chunks.get(partition).stream()
                .filter(chunk -> chunk.range().run().equals(wanted.run())
                        && chunk.range().to() > wanted.from())
                .limit(1)
                .toList();
    }

    private @Nullable Result readQueue() {
        List<@Nullable Result> results = new ArrayList<>();
        other.node.command("old", new MaintenanceCommand.ReadQueue("old", false, 2), results::add);
        cluster.time.pass(3_000);
        assertThat(results).hasSize(1);
        return results.get(0);
    }

    private void assertMovesAll(int messages, List<String> payloads) {
        other.client().connect("next", false, WEEK_SECONDS).disconnect();
        List<QueueMove.Outcome> outcomes = new ArrayList<>();
        other.node.moveQueue("old", "next", outcomes::add);
        cluster.time.pass(3_000);
        assertThat(outcomes).containsExactly(new QueueMove.Outcome(messages, ""));

        TestClient next = other.client().connect("next", false, WEEK_SECONDS);
        cluster.time.pass(3_000);
        assertThat(next.payloads()).isEqualTo(payloads);
        assertThat(spilledMessages()).isZero();
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aClientOnAnotherNodeIsNotifiedOfEachLoad() {
        TestClient client = other.client();
        client.receiveMaximum = 10;
        client.connect("old", false, WEEK_SECONDS);
        cluster.time.pass(1_000);

        assertThat(client.payloads()).isEqualTo(ALL);
        assertThat(cluster.sent).hasAtLeastOneElementOfType(ShardMessage.QueueLoaded.class);
    }

    @Test
    void reconciliationRepairsLostNotifications() {
        cluster.lost = ShardMessage.QueueLoaded.class::isInstance;
        TestClient client = other.client().connect("old", false, WEEK_SECONDS);
        cluster.time.pass(30_000);

        assertThat(client.payloads()).isEqualTo(ALL);
    }

    @Test
    void anOperatorsReadWaitsForTheDisk() {
        assertThat(readQueue()).isInstanceOfSatisfying(Result.QueueContents.class, contents -> {
            assertThat(contents.messages()).isEqualTo(ALL.size());
            assertThat(contents.first()).hasSize(2);
        });
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void anOperatorsReadTimesOutAndStopsRetrying() {
        diskResponds = false;
        assertThat(readQueue()).isNull();

        int pins = cluster.buckets.commands(MaintenanceCommand.PinQueue.class).size();
        cluster.time.pass(1_000);
        assertThat(cluster.buckets.commands(MaintenanceCommand.PinQueue.class)).hasSize(pins);
    }

    @Test
    void aSpilledQueueMovesInOrder() {
        assertMovesAll(ALL.size(), ALL);
    }

    @Test
    void theWaitingMessagesOfAStalledConsumerMoveOnce() {
        TestClient stalled = node.client();
        stalled.receiveMaximum = 10;
        stalled.acknowledges = false;
        stalled.connect("old", false, WEEK_SECONDS);
        cluster.time.pass(100);

        int window = 10 + 128;
        assertMovesAll(ALL.size() - window, ALL.subList(window, ALL.size()));
    }
}
