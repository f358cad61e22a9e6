package io.covey.cluster.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseTimeoutsTest {
    private static final int LANES = 31;
    private static final long SECOND = 1_000_000;

    private final ResponseTimeouts timeouts = new ResponseTimeouts(LANES, SECOND);

    private record Attempt(int lane, long sentAt, long respondedAt) {}

    /** Busy lanes share one thread, which executes every attempt in order. The first response confirms a batch. */
    @ParameterizedTest
    @ValueSource(longs = {10_000, 50_000, 200_000, 400_000})
    void retriesDoNotKeepAnOwnerOverloaded(long microsPerAttempt) { // [degraded progress]
        long[] sentAt = new long[LANES];
        long[] confirmedAt = new long[LANES];
        Deque<Attempt> queue = new ArrayDeque<>();
        long busyUntil = 0;
        long end = 900 * SECOND;
        for (long now = 0; now < end; now += 1_000) {
            while (!queue.isEmpty() && queue.peek().respondedAt <= now) {
                Attempt responded = queue.remove();
                timeouts.responded(responded.lane, now - responded.sentAt);
            }
            for (int lane = 0; lane < LANES; lane++) {
                boolean isConfirmed = now >= confirmedAt[lane];
                if (isConfirmed || now - sentAt[lane] >= timeouts.micros(lane)) {
                    busyUntil = Math.max(busyUntil, now) + microsPerAttempt;
                    sentAt[lane] = now;
                    queue.add(new Attempt(lane, now, busyUntil));
                    confirmedAt[lane] = isConfirmed ? busyUntil : confirmedAt[lane];
                }
            }
        }

        assertThat(busyUntil - end).as("the owner's backlog").isLessThanOrEqualTo(LANES * microsPerAttempt);
    }

    @Test
    void aQuickResponseOrADepartureRestoresTheShortestTimeout() {
        timeouts.responded(0, 100 * SECOND);
        timeouts.responded(1, 4 * SECOND);
        assertThat(timeouts.micros(0)).isEqualTo(30 * SECOND);
        assertThat(timeouts.micros(1)).isEqualTo(8 * SECOND);
        assertThat(timeouts.isSlow(0)).isTrue();

        timeouts.responded(0, 1_000);
        assertThat(timeouts.isSlow(0)).isFalse();
        assertThat(timeouts.micros(0)).isEqualTo(SECOND);
        timeouts.reset();
        assertThat(timeouts.micros(1)).isEqualTo(SECOND);
    }
}
