package io.covey.bucket.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.SpilledQueues;
import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.spill.SpillPlanner;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which broadcasts a full memory or disk evicts [eviction order]. */
class BroadcastEvictionTest {
    private static final int FLEET = 40;

    private final TestBucket bucket = new TestBucket();
    private final TestFleet devices = new TestFleet(bucket);

    @Test
    void memoryEvictionSkipsALogWhoseConnectedReadersWouldCopyMoreThanItFrees() {
        devices.prepare("d", FLEET, "t");
        devices.publish("t", 400);
        devices.connect("d", FLEET / 2);
        devices.prepare("other", 1, "other");
        devices.publish("other", 100);
        long before = bucket.owner.statistics().bytes();

        bucket.batch(new MaintenanceCommand.EvictMessages(5_000));

        assertThat(bucket.owner.statistics().bytes()).isLessThanOrEqualTo(before - 5_000);
        assertThat(devices.queued("d39")).isEqualTo(400);
        assertThat(devices.queued("other0")).isBetween(50L, 99L);
    }

    @Test
    void memoryEvictionSkipsALogWhosePayloadsAConnectedReaderKeeps() {
        devices.prepare("d", FLEET, "t");
        IntStream.range(0, 200).forEach(i -> bucket.publishQuietly("t", "x".repeat(2_000)));
        devices.connect("d", 1);

        bucket.batch(new MaintenanceCommand.EvictMessages(100_000));

        assertThat(devices.queued("d39")).isEqualTo(200);
    }

    @Test
    void aFewMessagesOnDiskDoNotProtectALongLogInMemory() {
        devices.prepare("dead", FLEET, "t");
        devices.publish("t", 20);
        bucket.spillAll(1_000);
        devices.prepare("d", FLEET, "t");
        devices.publish("t", 1_000);
        bucket.room = MemoryPressure.EXCHANGE;

        assertThat(bucket.publish("t", "m").refused()).isNull();
    }

    @Test
    void stalledReadersOfAFewMessagesDoNotProtectALongLog() {
        devices.prepare("d", FLEET, "t");
        devices.publish("t", 150);
        devices.connect("d", 10);
        IntStream.range(0, 10)
                .forEach(i -> bucket.batch(new Command.Unsubscribe(
                        "d" + i, bucket.describe("d" + i).epoch(), List.of("t"))));
        devices.publish("t", 850);

        bucket.batch(new MaintenanceCommand.EvictMessages(50_000));

        assertThat(devices.queued("d0")).isEqualTo(150);
        assertThat(devices.queued("d39")).isBetween(500L, 849L);
    }

    @Test
    void memoryEvictionKeepsTheMessagesOnDisk() {
        devices.prepare("d", FLEET, "t");
        devices.publish("t", 200);
        bucket.spillAll(1_000);
        new SpilledQueues(bucket).drain("d0");
        devices.prepare("late", 1, "t");
        devices.publish("t", 1);

        bucket.batch(new MaintenanceCommand.EvictMessages(1 << 20));

        assertThat(devices.queued("d3")).isEqualTo(201);
        assertThat(bucket.owner.spilled().spillableBytes()).isLessThan(500);
    }

    @Test
    void aReaderOfAnotherLogDoesNotBlockMemoryEviction() {
        devices.prepare("other", FLEET, "other");
        devices.publish("other", 100);
        bucket.spillAll(1_000);
        devices.prepare("d", FLEET, "t");
        devices.publish("t", 100);
        devices.connect("other", 1);
        bucket.room = MemoryPressure.EXCHANGE;

        assertThat(bucket.publish("t", "m").refused()).isNull();
    }

    @Test
    void aLogWhoseReceiversHaveFullQueuesStillRanksAsOffline() {
        bucket.active = bucket.limits.withQueues(10, 1 << 30, QueueOverflow.DROP_NEWEST);
        devices.prepare("d", FLEET, "t");
        devices.publish("t", 11);
        bucket.spillAll(100);

        assertThat(ranks()).containsExactly(bucket.nowMillis);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBroadcastRanksBetweenItsLatestReceiverAndItsPublication(boolean restarted) {
        devices.prepare("dead", FLEET, "t");
        bucket.advanceSeconds(100);
        devices.publish("t", 100);
        devices.prepare("recent", 1, "t");
        devices.publish("t", 100);
        bucket.spillAll(1_000);
        if (restarted) {
            bucket.restart();
        }
        long ofDead = bucket.nowMillis - 50_000;
        assertThat(ranks()).containsExactly(ofDead, bucket.nowMillis);

        for (Bucket replica : List.of(bucket.owner, bucket.backup)) { // each has a full disk
            bucket.batch(new MaintenanceCommand.LoadSpilled(bucket.disk.execute(
                    replica.spilled().planEviction(QueueName.ofBroadcastLog("t"), 10_000, ofDead, 1))));
        }

        assertThat(devices.queued("dead0")).isEqualTo(100);
        assertThat(devices.queued("recent0")).isEqualTo(100);
    }

    private List<Long> ranks() {
        return bucket.owner.spilled().summaries(0).stream()
                .map(SpillPlanner.Summary::offlineSinceMillis)
                .distinct()
                .toList();
    }
}
