package io.covey.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class QueryDeadlineTest {

    private long nanos = -5;

    @Test
    void threeStepsThatAllTimeOutTakeLessThanTwoSeconds() {
        QueryDeadline deadline = new QueryDeadline(() -> nanos);
        assertThat(deadline.isNear()).isFalse();
        int total = 0;

        for (int step = 0; step < 3; step++) {
            int millis = deadline.stepMillis();
            assertThat(millis).isGreaterThanOrEqualTo(QueryDeadline.STEP_MILLIS_MIN);
            nanos += TimeUnit.MILLISECONDS.toNanos(millis);
            total += millis;
        }

        assertThat(total).isLessThan(2_000);
        assertThat(deadline.isNear()).isTrue();
    }
}
