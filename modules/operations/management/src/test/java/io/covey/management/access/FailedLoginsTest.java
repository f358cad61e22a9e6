package io.covey.management.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailedLoginsTest {
    private final LoginRateLimiter failures = new LoginRateLimiter();

    @Test
    void waitsDoubleUpToAMinuteAndEnd() {
        for (int i = 1; i < LoginRateLimiter.FREE; i++) {
            failures.failed("a", 0);
            assertThat(failures.waitMillis("a", 0)).isZero();
        }
        for (long wait : new long[] {1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000}) {
            failures.failed("a", 0);
            assertThat(failures.waitMillis("a", 0)).isEqualTo(wait);
            assertThat(failures.waitMillis("a", wait)).isZero();
        }
        assertThat(failures.waitMillis("b", 0)).isZero();

        failures.succeeded("a");
        assertThat(failures.waitMillis("a", 0)).isZero();
    }

    @Test
    void theOldestAreForgottenWhenThereAreMany() {
        for (int i = 0; i < LoginRateLimiter.FREE; i++) {
            failures.failed("a", 0);
        }
        for (int i = 0; i < 999; i++) {
            failures.failed("other" + i, 0);
        }
        assertThat(failures.waitMillis("a", 0)).isPositive();

        failures.failed("one more", 0);

        assertThat(failures.waitMillis("a", 0)).isZero();
    }
}
