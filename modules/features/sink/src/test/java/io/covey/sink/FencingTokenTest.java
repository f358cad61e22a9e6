package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FencingTokenTest {
    private static final long NOW_MILLIS = 1_800_000_000_000L;

    @Test
    void aWorkerAfterARollbackFencesOneWhoseEpochWasSkipped() {
        long skippedEpoch = 16 * NOW_MILLIS;

        assertThat(SinkWorker.fencingToken(NOW_MILLIS + 1_000, 1))
                .isGreaterThan(SinkWorker.fencingToken(NOW_MILLIS, skippedEpoch));
    }

    @Test
    void theEpochOrdersWorkersThatStartInTheSameMillisecond() {
        assertThat(SinkWorker.fencingToken(NOW_MILLIS, 8)).isGreaterThan(SinkWorker.fencingToken(NOW_MILLIS, 7));
    }
}
