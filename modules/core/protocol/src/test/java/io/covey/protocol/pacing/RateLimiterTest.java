package io.covey.protocol.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimiterTest {
    private static final long SECOND = 1_000_000_000;

    private static long acquired(RateLimiter limiter, long nowNanos) {
        return IntStream.range(0, 200_000)
                .filter(attempt -> limiter.tryAcquire(nowNanos))
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 1_000, 70_001})
    void aBurstIsExactlyOneSecondsAllowanceHoweverLongItWasIdle(int rate) {
        RateLimiter limiter = new RateLimiter(rate, 0);

        assertThat(acquired(limiter, -5 * SECOND)).isEqualTo(rate);
        assertThat(acquired(limiter, -4 * SECOND)).isEqualTo(rate);
        assertThat(acquired(limiter, 3_600 * SECOND)).isEqualTo(rate);
    }

    @Test
    void theStricterRateDeterminesTheDebtEvenIfTheClockWraps() {
        RateLimiter limiter = new RateLimiter(10, 100);
        long now = Long.MAX_VALUE - 1;

        limiter.charge(1, now);
        assertThat(limiter.debtNanos(now)).isEqualTo(SECOND / 10);
        limiter.charge(199, now);
        assertThat(limiter.debtNanos(now)).isEqualTo(2 * SECOND);
        assertThat(limiter.debtNanos(now + 3 * SECOND)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, Integer.MAX_VALUE})
    void withoutALimitThereIsNoDebt(int unlimited) {
        RateLimiter limiter = new RateLimiter(unlimited, unlimited);

        limiter.charge(1 << 28, 0);

        assertThat(limiter.isUnlimited()).isTrue();
        assertThat(limiter.debtNanos(0)).isZero();
    }
}
