package io.covey.bucket.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.spill.SpillPlanner.Summary;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueEvictionTest {
    private static final QueueName LOG = QueueName.ofBroadcastLog("t");

    private final TestBucket bucket = new TestBucket();
    private final TestFleet devices = new TestFleet(bucket);

    private long bytesOf(QueueName queue) {
        return bucket.owner.spilled().inventory().inMemory(0).stream()
                .filter(summary -> summary.queue().equals(queue))
                .mapToLong(Summary::queueBytes)
                .sum();
    }

    private void evict(QueueName queue, long bytes, QueueName... sharers) {
        bucket.batch(new SpaceCommand.EvictQueues(
                List.of(new SpaceCommand.EvictQueues.Victim(queue, bytes)), List.of(sharers), 0));
    }

    @Test
    void aBroadcastIsEvictedForAllItsReceivers() {
        devices.prepare("d", 40, "t");
        devices.publish("t", 400);

        evict(LOG, bytesOf(LOG) / 4);

        assertThat(devices.queued("d0")).isEqualTo(devices.queued("d39")).isBetween(295L, 300L);
        evict(LOG, Long.MAX_VALUE);
        assertThat(devices.queued("d0")).isZero();
    }

    @Test
    void evictingASessionLeavesItsBroadcasts() {
        devices.prepare("d", 40, "t");
        devices.prepare("both", 1, "t", "own");
        devices.publish("t", 50);
        devices.publish("own", 100);
        QueueName both = new QueueName("both0", false);

        evict(both, bytesOf(both));

        assertThat(devices.queued("both0")).isEqualTo(50);
        assertThat(devices.queued("d0")).isEqualTo(50);
    }

    @Test
    void theNextQueuesLoseMessagesOnlyIfTheVictimsFreeLittle() {
        devices.prepare("shares", 2, "shared");
        devices.prepare("private", 1, "private");
        devices.prepare("last", 1, "last");
        for (String topic : List.of("shared", "private", "last")) {
            IntStream.range(0, 20).forEach(i -> bucket.publishQuietly(topic, "x".repeat(2_000)));
        }
        QueueName first = new QueueName("shares0", false);
        QueueName unshared = new QueueName("private0", false);
        QueueName last = new QueueName("last0", false);

        evict(first, bytesOf(first), new QueueName("shares1", false), last);
        evict(unshared, bytesOf(unshared), last);

        assertThat(devices.queued("shares1")).isLessThan(2);
        assertThat(devices.queued("private0")).isZero();
        assertThat(devices.queued("last0")).isEqualTo(20);
    }

    @Test
    void aSessionThatHasConnectedSinceItsSelectionIsSpared() {
        devices.prepare("d", 1, "own");
        devices.publish("own", 1_000);
        devices.connect("d", 1);

        evict(new QueueName("d0", false), Long.MAX_VALUE);

        assertThat(devices.queued("d0")).isEqualTo(1_000);
    }
}
