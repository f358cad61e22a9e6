package io.covey.bucket.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.spill.SpillPlanner.Summary;
import java.util.List;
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

    private void evict(QueueName queue, long bytes) {
        bucket.batch(new SpaceCommand.EvictQueues(List.of(new SpaceCommand.EvictQueues.Victim(queue, bytes)), 0));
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
    void aSessionThatHasConnectedSinceItsSelectionIsSpared() {
        devices.prepare("d", 1, "own");
        devices.publish("own", 1_000);
        devices.connect("d", 1);

        evict(new QueueName("d0", false), Long.MAX_VALUE);

        assertThat(devices.queued("d0")).isEqualTo(1_000);
    }
}
