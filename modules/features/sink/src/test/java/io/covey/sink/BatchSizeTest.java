package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchSizeTest {
    private final BatchSize size = new BatchSize(1_000);

    private void succeed(long millis) {
        int rows = size.next();
        size.succeeded(rows, millis);
        size.delivered(rows);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 3", "10, 6"})
    void frequentInvalidRowsCostFewWritesEach(int distance, int writesEach) {
        int writes = 0;
        for (int first = 0; first < 1_000 * distance; writes++) {
            int rows = size.next();
            if (first % distance + rows < distance) {
                first += rows;
                succeed(1);
            } else if (rows > 1) {
                size.bisect(rows);
            } else {
                first++;
                size.rejected();
            }
        }
        assertThat(writes).isLessThan(1_020 * writesEach);
        IntStream.range(0, 10).forEach(write -> succeed(1));
        assertThat(size.next()).isEqualTo(1_000);
    }

    @Test
    void aTimeoutHalvesTheSizeUntilTheTargetIsFastAgain() {
        size.timedOut(1_000, 30_000);
        succeed(20_000);
        assertThat(size.next()).isEqualTo(500);
        succeed(5_000);
        assertThat(size.next()).isEqualTo(1_000);
    }
}
