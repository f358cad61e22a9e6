package io.covey.server.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SyncTimesTest {
    private final SyncTimes times = new SyncTimes(0);
    private long nowNanos;

    private void syncFor(int seconds, int millisEach) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(millisEach);
        for (int i = 0; i < seconds * 1_000 / millisEach; i++) {
            nowNanos += nanos;
            times.record(nanos, nowNanos);
        }
    }

    @Test
    void theMedianFollowsALastingChangeButNotAShortStall() {
        syncFor(60, 2);
        syncFor(10, 40);
        assertThat(times.medianMillis()).isEqualTo(2);

        syncFor(10, 40);
        assertThat(times.medianMillis()).isEqualTo(40);

        syncFor(20, 2);
        assertThat(times.medianMillis()).isEqualTo(2);
    }
}
