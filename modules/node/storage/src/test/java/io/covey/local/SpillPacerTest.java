package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class SpillPacerTest {
    private static final int PARTITIONS = 16;
    private static final long MILLIS = 1_000_000;
    private static final long SLICE_NANOS = 20 * MILLIS;
    private static final long SLICE_BYTES = 300_000;
    private static final long INITIAL_BYTES = 100 * SLICE_BYTES;

    private final SpillPacer pacer = new SpillPacer(PARTITIONS, 0);
    private final long[] bytes = new long[PARTITIONS];
    private long now;
    private long spillingNanos;

    @Test
    void eachLargeBacklogSpillsCompletelyButLeavesMostTimeToClients() {
        for (int backlog = 0; backlog < 2; backlog++) {
            Arrays.fill(bytes, INITIAL_BYTES);
            for (int round = 0; round < 100_000 && Arrays.stream(bytes).sum() > 0; round++) {
                applyBatches(0);
            }

            assertThat(bytes).containsOnly(0);
            assertThat((double) spillingNanos / now).isBetween(0.15, 0.25);
        }
    }

    @Test
    void spillsKeepUpWithPublishers() {
        Arrays.fill(bytes, INITIAL_BYTES);
        for (int round = 0; round < 200; round++) {
            applyBatches(SLICE_BYTES / 2);
        }

        assertThat(Arrays.stream(bytes).max().orElseThrow()).isLessThanOrEqualTo(INITIAL_BYTES + SLICE_BYTES);
    }

    @Test
    void aStalledSlicePausesSpillsForAtMostASecond() {
        assertThat(pacer.tryStart(0, INITIAL_BYTES, 0)).isTrue();
        pacer.finish(0, SLICE_BYTES, 60_000 * MILLIS);

        assertThat(pacer.tryStart(0, SLICE_BYTES, 60_999 * MILLIS)).isFalse();
        assertThat(pacer.tryStart(0, SLICE_BYTES, 61_000 * MILLIS)).isTrue();
    }

    /** Applies a batch of 1 ms to each partition. */
    private void applyBatches(long addedBytes) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (bytes[partition] > 0 && pacer.tryStart(partition, bytes[partition], now)) {
                now += SLICE_NANOS;
                spillingNanos += SLICE_NANOS;
                bytes[partition] -= SLICE_BYTES;
                pacer.finish(partition, bytes[partition], now);
            }
            bytes[partition] += addedBytes;
            now += MILLIS;
        }
    }
}
