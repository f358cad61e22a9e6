package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Broadcasts that reach all partitions of a node in turn, with no other batch in between. */
@Timeout(120)
class BroadcastBurstTest {
    private static final int PARTITIONS = 12;

    @TempDir
    Path directory;

    private final Deque<Runnable> closing = new ArrayDeque<>();
    private SpillingNode node;

    @AfterEach
    void stop() {
        closing.forEach(Runnable::run);
        closing.clear();
    }

    private void start(long memoryBytes, QueueVolume volume) {
        SpillSettings settings = SpillSettings.builder()
                .enabled(true)
                .volume(volume)
                .maintenanceMillis(20)
                .build()
                .withMemory(memoryBytes, 64 << 20, 1, 1 << 20);
        node = SpillingNode.start(directory, PARTITIONS, settings, memoryBytes, true, closing);
    }

    private void subscribe() {
        IntStream.range(0, PARTITIONS).forEach(partition -> node.subscribe(partition, "d" + partition));
    }

    @Test
    void aPayloadThatTheHeapHoldsOnceSpillsBeforeItsSnapshotsFillTheVolume() {
        start(256 << 20, () -> new QueueVolume.Space(512 << 20, 512 << 20, 0));
        subscribe();
        node.publish(PARTITIONS - 1, "all", 0, 50); // the other buckets are now below the average

        for (int chunk = 0; chunk < 20; chunk++) {
            Message message = new Message(
                    "all",
                    ByteBuffer.allocate(100_000).putInt(chunk).array(),
                    QoS.AT_LEAST_ONCE,
                    false,
                    Properties.EMPTY,
                    1,
                    Message.NEVER);
            IntStream.range(0, PARTITIONS)
                    .forEach(partition -> node.confirm(partition, new Command.Append(message, "publisher", null)));

            long snapshots = IntStream.range(0, PARTITIONS)
                    .mapToLong(partition ->
                            node.read(partition, bucket -> bucket.snapshot().length()))
                    .sum();
            assertThat(snapshots).as("about 1/64 of the volume").isLessThan(10 << 20);
        }
    }

    @Test
    void evictionFollowsALimitThatShrinksForRetainedMessages() {
        start(4 << 20, () -> new QueueVolume.Space(6 << 20, 6 << 20, 0, 0, 2 << 20));
        subscribe();
        node.publish(0, "all", 0, 3_000);

        for (int i = 0; i < 40; i++) {
            Message retained = new Message(
                    "r/" + i, new byte[50_000], QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 1, Message.NEVER);
            node.confirm(1, new Command.StoreRetained(retained, null));
        }
        node.await(() -> node.spill.diskLimit() < 1_600_000);
        node.publish(0, "all", 3_000, 3_050);

        node.await(() -> node.spill.statistics().bytes() <= node.spill.diskLimit());
        assertThat(node.drain(0, "d0", 3_049))
                .isSorted()
                .as("the limit, and up to 512 KiB in memory")
                .hasSizeBetween(1_000, 2_100);
    }

    @Test
    void aNodeThatIsFullOfOtherPartitionsMessagesAcceptsAPublish() { // [spill before rejecting]
        start(256 << 20, QueueVolume.UNBOUNDED);
        subscribe();
        node.publish(0, "all", 0, 2_000);
        long bytes = node.load.bytes();
        stop();
        start(bytes / 105 * 100, QueueVolume.UNBOUNDED);
        node.read(0, bucket -> {
            node.load.replicated(0, bucket); // like a backup, whose owner sees no reason to spill
            return true;
        });
        assertThat(node.load.pressure()).isEqualTo(MemoryPressure.SESSIONS);

        node.publish(1, "all", 0, 1_000);

        assertThat(node.load.bytes()).isLessThanOrEqualTo(bytes);
        assertThat(node.drain(1, "d1", 999)).hasSize(1_000).isSorted();
    }
}
