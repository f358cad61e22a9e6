package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.covey.deadletter.DeadLetter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class SinkMonitorTest {
    private final SinkMonitor monitor = new SinkMonitor("db");

    private void block(int queue, String row, long nowMillis) {
        monitor.blocked(
                queue, new SinkStatus.BlockedRow(row, 3, new DeadLetter(0, "error", null)), nowMillis, () -> {});
    }

    @Test
    void eachBlockedRowIsLoggedOnce() {
        Logger logger = (Logger) LoggerFactory.getLogger(SinkMonitor.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Level level = logger.getLevel();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try {
            block(0, "first", 0);
            block(1, "second", 0);
            monitor.clearProblem(0, false);
            block(0, "throttled", 1_000);
            assertThat(log.list).hasSize(2);
            block(0, "throttled", 60_000);
            block(1, "second", 60_000);
        } finally {
            logger.setLevel(level);
            logger.detachAppender(log);
        }
        assertThat(log.list).map(line -> line.getArgumentArray()[1]).containsExactly("first", "second", "throttled");
    }
}
