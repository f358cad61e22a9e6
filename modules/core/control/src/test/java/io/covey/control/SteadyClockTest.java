package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SteadyClockTest {
    private static final long START = 1_700_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final long DECADES = 50L * 365 * 24 * HOUR;

    private long wallMillis = START;
    private long nanos = -5;
    private final SteadyClock clock = new SteadyClock(() -> wallMillis, () -> nanos);

    /** Time goes by, and somebody looks at the clock every quarter of a second. */
    private void pass(long millis) {
        for (long left = millis; left > 0; left -= 250) {
            long step = Math.min(left, 250);
            wallMillis += step;
            nanos += step * 1_000_000;
            clock.millis();
        }
    }

    @Test
    void aHeldClockCountsWhatReallyWentByWhateverTheWallClockDoes() {
        clock.hold();
        for (long jump : new long[] {-HOUR, HOUR, DECADES, -DECADES, -DECADES, DECADES, 15_000, -15_000}) {
            long before = clock.millis();
            wallMillis += jump;
            assertThat(clock.millis()).as("at once after %s", jump).isEqualTo(before);
            pass(60_000);
            assertThat(clock.millis() - before).as("a minute after %s", jump).isBetween(59_940L, 60_060L);
        }
    }

    @Test
    void aHeldClockComesCloserToTheOtherSoSlowlyThatNobodyNotices() {
        clock.hold();
        wallMillis += 2_000;

        pass(1_000_000);
        assertThat(wallMillis - clock.millis()).isBetween(990L, 1_010L);
        pass(1_100_000);
        assertThat(clock.millis()).as("not beyond it").isBetween(wallMillis - 1, wallMillis);
        wallMillis -= 1_000;
        pass(1_100_000);
        assertThat(clock.millis()).isBetween(wallMillis, wallMillis + 1);
    }

    @Test
    void itNeverGoesBackWhileItIsHeldAlsoWhenNobodyHasLookedForLong() {
        clock.hold();
        wallMillis -= DECADES;
        long last = clock.millis();
        for (int i = 0; i < 1_000; i++) {
            nanos += i % 100 == 0 ? HOUR * 1_000_000 : 700_000;
            long next = clock.millis();
            assertThat(next).isGreaterThanOrEqualTo(last);
            last = next;
        }
    }

    @Test
    void aFreeClockShowsTheOtherOne() {
        wallMillis -= HOUR;
        assertThat(clock.millis()).isEqualTo(START - HOUR);
        clock.hold();
        wallMillis += DECADES;
        assertThat(clock.millis()).isEqualTo(START - HOUR);
        clock.hold();
        assertThat(clock.millis()).as("it is held already").isEqualTo(START - HOUR);

        clock.release();
        assertThat(clock.millis()).isEqualTo(wallMillis);
    }
}
