package io.covey.server.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.net.ConnectException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

@NullMarked
@Tag("slow")
class RecentLogTest {
    private final LoggerContext context = new LoggerContext();

    @BeforeEach
    void install() {
        context.setMDCAdapter(new LogbackMDCAdapter());
        RecentLog.install(context);
    }

    @Test
    void textsThatCoveyDoesNotControlAreOmitted() {
        Logger own = context.getLogger("io.covey.Node");
        NumberFormatException foreign =
                catchThrowableOfType(NumberFormatException.class, () -> Integer.parseInt("MARKER"));
        own.debug("a detail; payload=MARKER");
        own.warn("a call of a plugin failed; plugin=p reason=MARKER", new IllegalStateException("MARKER", foreign));
        own.warn("sink cannot deliver, retrying; sink=s queued=1 reason=MARKER");
        own.info("refused; user=eyJhbGciOiJIUzI1NiJ9.MARKER.c2ln");
        own.error("a bug\nforged", new IllegalStateException("size mismatch", new ConnectException("refused")));
        context.getLogger("io.covey.plugin.mine").info("MARKER", new IllegalStateException("MARKER"));
        context.getLogger("org.postgresql.Driver").warn("MARKER");

        assertThat(RecentLog.of(context))
                .doesNotContain("MARKER", "\nforged")
                .contains(
                        "sink=s queued=1",
                        "NumberFormatException",
                        "size mismatch",
                        "ConnectException: refused",
                        "io.covey.plugin.mine");
    }

    @Test
    void theFirstAndTheLatestLinesAreKeptWithinALimit() {
        for (int i = 0; i < 10_000; i++) {
            context.getLogger("io.covey.Node").info("line {};", i);
        }

        assertThat(RecentLog.of(context))
                .containsSubsequence("line 0;", "lines are no longer kept", "line 9999;")
                .doesNotContain("line 1000;")
                .hasSizeLessThan(RecentLog.FIRST_CHARS_MAX + RecentLog.LATEST_CHARS_MAX + 100);
    }
}
