package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HistogramTest {
    private final Histogram histogram = new Histogram.SingleWriter(new long[] {10, 20});

    @Test
    void aRunCountsEachValueInItsBucket() {
        Histogram.Run run = new Histogram.Run(histogram);

        for (long value : new long[] {0, 10, 11, 20, 10, 21, 1_000, 20, 21}) {
            run.record(value);
        }
        run.flush();
        run.record(30);
        run.flush();
        run.flush();

        long[] cells = new long[4];
        histogram.addTo(cells);
        assertThat(cells).containsExactly(3, 3, 4, 1_143);
    }
}
