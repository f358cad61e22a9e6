package io.covey.exclusion;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecurringFaultTest {
    private final RecurringFault fault = new RecurringFault();
    private long nowMillis;

    private int run(int seconds, int periodMillis, int badMillis) {
        int episodes = 0;
        for (long end = nowMillis + seconds * 1_000L; nowMillis < end; nowMillis += ExclusionProtocol.TICK_MILLIS) {
            episodes = fault.sample(nowMillis % periodMillis < badMillis, nowMillis);
        }
        return episodes;
    }

    @Test
    void theThirdEpisodeIsReportedUntilAMinuteHasFewer() {
        assertThat(run(12, 6_000, 3_000)).isZero();
        assertThat(run(1, 6_000, 3_000)).isEqualTo(3);
        assertThat(run(40, 6_000, 0)).isEqualTo(3);
        assertThat(run(10, 6_000, 0)).isZero();
    }

    @Test
    void hiccupsRareEpisodesAndOneLongFaultAreNotRecurring() {
        assertThat(run(120, 2_000, 500)).isZero();
        assertThat(run(400, 40_000, 3_000)).isZero();
        assertThat(run(120, 1_000, 1_000)).isZero();
    }
}
