package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.queue.RecentLoads;
import io.covey.bucket.queue.RecentLoads.Pending;
import org.junit.jupiter.api.Test;

class LoadThrottleTest {
    private final DeliveryMemory memory = new DeliveryMemory(4, 64_000);
    private long nowMillis;
    private final LoadThrottle admission = new LoadThrottle(memory, () -> nowMillis);

    @Test
    void partitionsAreAdmittedInTheOrderOfTheirRequests() {
        assertThat(admission.tryAcquire(0, Pending.NONE)).isTrue();
        admission.release(0, 2_000, Pending.NONE);
        assertThat(admission.tryAcquire(2, Pending.NONE)).isFalse();
        assertThat(admission.tryAcquire(1, Pending.NONE)).isFalse();
        assertThat(admission.next()).isEqualTo(LoadThrottle.NONE);

        assertThat(admission.tryAcquire(0, Pending.NONE)).isFalse();

        for (int partition : new int[] {2, 1, 0}) {
            assertThat(admission.next()).isEqualTo(partition);
            assertThat(admission.next()).isEqualTo(LoadThrottle.NONE);
            assertThat(admission.tryAcquire(partition, Pending.NONE)).isTrue();
            admission.release(partition, 0, Pending.NONE);
        }
        assertThat(admission.isIdle()).isTrue();
        assertThat(memory.throttledLoads()).isEqualTo(3);
    }

    @Test
    void aFullDiskLowersTheDeliveryBudget() {
        memory.limitLoadsTo(() -> 100);

        assertThat(memory.budget(0).bytesMax()).isEqualTo(100);
    }

    @Test
    void loadsWaitForAcknowledgements() {
        admission.release(0, 0, new Pending(memory.bytesMax() + 1, 0));
        assertThat(admission.tryAcquire(1, Pending.NONE)).isFalse();

        admission.release(0, 0, new Pending(memory.bytesMax() / 2, 0));

        assertThat(admission.next()).isEqualTo(1);
    }

    @Test
    void loadsWaitUntilEarlierOnesAreFetched() {
        admission.release(0, 0, new Pending(2_000, 2_000));
        assertThat(admission.tryAcquire(1, Pending.NONE)).isFalse();

        admission.release(0, 0, new Pending(2_000, 0));

        assertThat(admission.next()).isEqualTo(1);
    }

    @Test
    void aLoadThatNeverCompletesDoesNotBlockOtherPartitions() {
        admission.release(0, 1_000_000, Pending.NONE);
        assertThat(admission.tryAcquire(1, Pending.NONE)).isFalse();

        nowMillis += RecentLoads.STALLED_MILLIS + 1;

        assertThat(admission.tryAcquire(1, Pending.NONE)).isTrue();
    }

    @Test
    void loadsPauseWhileTheLogHasNoSpace() {
        memory.limitLoadsTo(() -> 0);
        assertThat(admission.tryAcquire(1, Pending.NONE)).isFalse();
        memory.limitLoadsTo(() -> 1);
        assertThat(admission.next()).isEqualTo(1);
    }
}
