package io.covey.server.backend;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WallClockTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final long DECADES = 50L * 365 * 24 * HOUR;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.covey.server.ClockSkewMonitor");
    private final ListAppender<ILoggingEvent> told = new ListAppender<>();
    private final List<Long> kept = new ArrayList<>();
    private long counted = NOW;
    private long off;
    private final ClockSkewMonitor clock =
            new ClockSkewMonitor(() -> counted + off, () -> counted, () -> counted * 1_000_000, kept::add);

    @BeforeEach
    void listen() {
        told.start();
        logger.addAppender(told);
    }

    @AfterEach
    void leave() {
        logger.detachAppender(told);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            counted += 1_000;
            clock.poll();
        }
    }

    @Test
    void aClockThatIsSetIsToldOnceWithItsOffsetAndWhatToDo() {
        pass(10);
        assertThat(told.list).isEmpty();
        assertThat(clock.condition().detail()).isEqualTo("in sync");

        off = -HOUR;
        pass(3_000);
        assertThat(told.list).hasSize(1);
        assertThat(told.list.get(0).getFormattedMessage())
                .contains("3600 s behind")
                .contains("NTP");
        assertThat(clock.offsetSeconds()).isEqualTo(-3_600);
        assertThat(clock.condition().met()).as("the node serves all the same").isTrue();
        assertThat(clock.condition().detail()).contains("3600 s behind");

        off = 0;
        pass(10);
        assertThat(told.list).hasSize(2);
        assertThat(told.list.get(1).getFormattedMessage()).contains("in sync with the cluster clock again");
    }

    @Test
    void whatTheNodesTimeCatchesUpWithIsNotToldAgain() {
        off = HOUR;
        for (int i = 0; i < 30_000; i++) {
            off--;
            pass(1);
        }
        assertThat(told.list).hasSize(1);
    }

    @Test
    void aClockThatJumpsAllTheTimeIsToldOnceAMinute() {
        for (int i = 0; i < 600; i++) {
            off = i % 2 * HOUR;
            pass(1);
        }
        assertThat(told.list.size()).isBetween(5, 11);
    }

    @Test
    void aNodeBeginsWithTheTimeThatWentByWhileItWasDown() {
        assertThat(ClockSkewMonitor.startMillis(NOW, 0, 0))
                .as("nothing is stored")
                .isEqualTo(NOW);
        assertThat(ClockSkewMonitor.startMillis(NOW + HOUR, 0, NOW)).isEqualTo(NOW + HOUR);
        assertThat(ClockSkewMonitor.startMillis(NOW + 9 * HOUR, 8 * HOUR, NOW))
                .as("the clock was put right by 8 hours before the node went down for one")
                .isEqualTo(NOW + HOUR);
        assertThat(ClockSkewMonitor.startMillis(NOW + HOUR, -HOUR, NOW))
                .as("a clock that was behind is not put right twice")
                .isEqualTo(NOW + HOUR);
        assertThat(ClockSkewMonitor.startMillis(60_000, 0, NOW)).as("1970").isEqualTo(NOW);
        assertThat(ClockSkewMonitor.startMillis(NOW + DECADES, 0, NOW))
                .as("another decade")
                .isEqualTo(NOW);
    }

    @Test
    void withoutARebootOnlyTheMeasuredDowntimeCounts() {
        assertThat(ClockSkewMonitor.checkAgainstUptime(NOW + 9 * HOUR, NOW + HOUR, NOW))
                .isEqualTo(NOW + HOUR);
        assertThat(ClockSkewMonitor.checkAgainstUptime(NOW + HOUR, NOW + HOUR - 3_000, NOW))
                .as("within the precision of the record")
                .isEqualTo(NOW + HOUR);
        assertThat(ClockSkewMonitor.checkAgainstUptime(NOW + HOUR, NOW - HOUR, NOW))
                .as("never before the stored time")
                .isEqualTo(NOW);
    }
}
