package io.covey.protocol.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogThrottleTest {
    @ParameterizedTest
    @ValueSource(longs = {0, -50, Long.MAX_VALUE - 5})
    void eachPeriodAdmitsItsLinesAndCountsTheRest(long origin) {
        LogThrottle throttle = new LogThrottle(10, 2);

        assertThat(LongStream.range(0, 15).filter(time -> throttle.tryAcquire(origin + time)))
                .containsExactly(0L, 1L, 10L, 11L);
        assertThat(throttle.takeSuppressed()).isEqualTo(11);
        assertThat(throttle.takeSuppressed()).isZero();
        assertThat(throttle.isIdle(origin + 19)).isFalse();
        assertThat(throttle.isIdle(origin + 20)).isTrue();
    }
}
