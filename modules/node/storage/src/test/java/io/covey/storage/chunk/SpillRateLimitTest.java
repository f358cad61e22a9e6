package io.covey.storage.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpillRateLimitTest {
    private static final long MILLISECOND = 1_000_000;

    private final SpillRateLimit limit = new SpillRateLimit(0);

    @ParameterizedTest
    @CsvSource({"1000, 100", "100, 10", "5, 1", "-64, 1"})
    void theRateIsATenthOfTheSpareSpaceButNeverZero(long spareMebibytes, long mebibytesPerSecond) {
        long bytes = 0;
        for (long millis = 0; millis <= 9_000; millis++) {
            while (!limit.isExceeded(millis * MILLISECOND)) {
                limit.spilled(64 << 10, spareMebibytes << 20, millis * MILLISECOND);
                bytes += 64 << 10;
            }
        }
        assertThat(bytes >> 20).as("nine seconds and the burst").isEqualTo(10 * mebibytesPerSecond);
    }

    @Test
    void aHugeSpillDelaysTheNextByThreeSeconds() {
        limit.spilled(256 << 20, 0, 0);

        assertThat(limit.isExceeded(2_999 * MILLISECOND)).isTrue();
        assertThat(limit.isExceeded(3_000 * MILLISECOND)).isFalse();
    }
}
