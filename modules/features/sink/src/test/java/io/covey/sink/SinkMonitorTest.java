package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.deadletter.DeadLetter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class SinkMonitorTest {
    private final SinkMonitor monitor = new SinkMonitor("db");

    private void block(int queue, String row, long nowMillis) {
        monitor.blocked(
                queue, new SinkStatus.BlockedRow(row, 3, new DeadLetter(0, "error", null)), nowMillis, () -> {});
    }

    @Test
    void eachBlockedRowIsLoggedOnce() {
        try (CapturedLog log = new CapturedLog(SinkMonitor.class)) {
            block(0, "first", 0);
            block(1, "second", 0);
            monitor.clearProblem(0, false);
            block(0, "throttled", 1_000);
            assertThat(log.events()).hasSize(2);
            block(0, "throttled", 60_000);
            block(1, "second", 60_000);
            assertThat(log.events())
                    .map(line -> line.getArgumentArray()[1])
                    .containsExactly("first", "second", "throttled");
        }
    }
}
