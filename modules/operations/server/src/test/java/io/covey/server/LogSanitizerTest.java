package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Formats events with the encoder of the shipped logback.xml. */
class LogSanitizerTest {
    private static List<String> lines(String argument, @Nullable Throwable failure) {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        LoggingEvent event = new LoggingEvent("test", root, Level.WARN, "id={}", failure, new Object[] {argument});
        byte[] bytes = ((OutputStreamAppender<ILoggingEvent>) root.getAppender("STDERR"))
                .getEncoder()
                .encode(event);
        return new String(bytes, StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void noControlCharacterReachesTheLog() {
        StringBuilder all = new StringBuilder().appendCodePoint(0x2028).appendCodePoint(0x202E);
        for (char each = 0; each < 0xA0; each++) {
            all.append(each);
        }

        assertThat(lines(all.toString(), null))
                .singleElement()
                .asString()
                .contains("\\u001b", "\\u009b", "\\u2028\\u202e", " | ")
                .matches("[ -~]*");
    }

    @Test
    void anExceptionCannotForgeALine() {
        List<String> lines = lines("x", new IllegalStateException("outer", new Exception("a\nforged\033[2J")));

        assertThat(lines.subList(1, lines.size()))
                .allMatch(line -> line.matches(" +[ -~]*"))
                .containsOnlyOnce("    java.lang.IllegalStateException: outer")
                .contains("    forged\\u001b[2J");
    }

    @Test
    void aJwtIsRedactedInMessageAndException() {
        String jwt = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.c2lnbmF0dXJl";

        assertThat(String.join("\n", lines(jwt, new Exception("cannot parse " + jwt))))
                .contains("id=[redacted]", "cannot parse [redacted]")
                .doesNotContain("eyJ", "c2lnbmF0dXJl");
    }
}
