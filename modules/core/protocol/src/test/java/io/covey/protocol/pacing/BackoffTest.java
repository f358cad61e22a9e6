package io.covey.protocol.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(100, 1_000);

    @Test
    void theDelayDoublesUpToTheMaximumWithoutOverflow() {
        assertThat(IntStream.of(-1, 0, 1, 2, 4, 5, 64, 65, Integer.MAX_VALUE).mapToLong(backoff::delay))
                .containsExactly(0L, 0L, 100L, 200L, 800L, 1_000L, 1_000L, 1_000L, 1_000L);
    }

    @Test
    void jitterCoversTheUpperHalfOfTheDelay() {
        assertThat(LongStream.range(-200, 200).map(random -> backoff.delayWithJitter(2, random)))
                .contains(100L, 200L)
                .allMatch(delay -> delay >= 100 && delay <= 200);
    }
}
