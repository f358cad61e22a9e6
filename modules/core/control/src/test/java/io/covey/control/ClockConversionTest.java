package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockConversionTest {
    private static final long HOUR = 3_600_000;

    private long cluster = 1_000 * HOUR;
    private long offset;
    private ClockHistory history = ClockHistory.EMPTY;
    private final WallClock clock = new WallClock(() -> cluster + offset, () -> cluster, () -> history);

    @Test
    void aCorrectionAppliesImmediatelyAndJitterDoesNot() {
        offset = 3;
        assertThat(clock.millisAt(cluster)).isEqualTo(cluster);
        offset = 6 * HOUR;
        assertThat(clock.millisAt(cluster - 5)).isEqualTo(cluster - 5 + 6 * HOUR);
        offset++;
        assertThat(clock.millisAt(cluster - 5)).isEqualTo(cluster - 5 + 6 * HOUR);
        offset = -HOUR;
        assertThat(clock.millisAt(cluster)).isEqualTo(cluster - HOUR);
    }

    @Test
    void eventsOfEarlierRunsKeepTheirOffsets() {
        history = ClockHistory.decode(ClockHistory.EMPTY
                .with(10 * HOUR, 0)
                .with(20 * HOUR, 0)
                .with(30 * HOUR, -HOUR)
                .with(30 * HOUR, 7 * HOUR) // a run that stored nothing
                .encode());
        offset = 960 * HOUR;

        assertThat(history.runs()).hasSize(2);
        assertThat(clock.millisAt(5 * HOUR)).isEqualTo(5 * HOUR);
        assertThat(clock.millisAt(20 * HOUR)).isEqualTo(20 * HOUR);
        assertThat(clock.millisAt(25 * HOUR)).isEqualTo(24 * HOUR);
        assertThat(clock.millisAt(31 * HOUR)).isEqualTo(991 * HOUR);
    }

    @Test
    void theHistoryIsBounded() {
        for (int run = 1; run <= 1_000; run++) {
            history = history.with(run, run);
        }
        assertThat(history.runs()).hasSize(64).endsWith(new ClockHistory.Run(1_000, 1_000));
    }
}
