package io.covey.cluster.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseTimeoutsTest {
    private static final int LANES = 31;
    private static final long SECOND = 1_000_000;

    private final ResponseTimeouts timeouts = new ResponseTimeouts(LANES, SECOND);

    /** Busy lanes share one thread, which executes every attempt in order. The first response confirms a batch. */
    @ParameterizedTest
    @ValueSource(longs = {10_000, 50_000, 200_000, 400_000})
    void retriesDoNotKeepAnOwnerOverloaded(long microsPerAttempt) { // [degraded progress]
        long[] sentAt = new long[LANES];
        long[] confirmedAt = new long[LANES];
        long[] respondedAt = new long[LANES];
        Arrays.fill(confirmedAt, -1);
        long busyUntil = 0;
        long end = 600 * SECOND;
        for (long now = 0; now < end; now += 1_000) {
            for (int lane = 0; lane < LANES; lane++) {
                boolean isConfirmed = now >= confirmedAt[lane];
                boolean timesOut = now - sentAt[lane] >= timeouts.micros(lane);
                if (timesOut || now >= respondedAt[lane]) {
                    timeouts.waited(lane, now - sentAt[lane]);
                }
                if (isConfirmed || timesOut) {
                    busyUntil = Math.max(busyUntil, now) + microsPerAttempt;
                    sentAt[lane] = now;
                    respondedAt[lane] = busyUntil;
                    confirmedAt[lane] = isConfirmed ? busyUntil : confirmedAt[lane];
                }
            }
        }

        assertThat(busyUntil - end).as("the owner's backlog").isLessThanOrEqualTo(LANES * microsPerAttempt);
    }

    @Test
    void aQuickResponseOrADepartureRestoresTheShortestTimeout() {
        timeouts.waited(0, 100 * SECOND);
        timeouts.waited(1, 4 * SECOND);
        assertThat(timeouts.micros(0)).isEqualTo(30 * SECOND);
        assertThat(timeouts.micros(1)).isEqualTo(8 * SECOND);

        timeouts.waited(0, 1_000);
        assertThat(timeouts.micros(0)).isEqualTo(SECOND);
        timeouts.reset();
        assertThat(timeouts.micros(1)).isEqualTo(SECOND);
    }
}
