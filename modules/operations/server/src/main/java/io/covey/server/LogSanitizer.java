package io.covey.server;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.covey.broker.spi.Redaction;
import io.covey.redaction.ControlCharacters;
import java.util.regex.Pattern;

/**
 * Formats the message and stack trace of every log event, including those of libraries. Client-supplied text must not
 * forge a log line, control a terminal or leak a JWT. Named in logback.xml.
 */
public final class LogSanitizer extends ThrowableProxyConverter {
    private static final Pattern LINE_BREAKS = Pattern.compile("[\\r\\n]+");

    private static final String INDENT = "    ";

    @Override
    public String convert(ILoggingEvent event) {
        String message = String.valueOf(event.getFormattedMessage());
        StringBuilder text =
                new StringBuilder(escape(LINE_BREAKS.matcher(message).replaceAll(" | ")));
        // Indented, so that a line break in an exception's message cannot start what looks like another event.
        super.convert(event)
                .lines()
                .forEach(line ->
                        text.append(System.lineSeparator()).append(INDENT).append(escape(line.replace("\t", INDENT))));
        return text.toString();
    }

    private static String escape(String text) {
        return ControlCharacters.escape(Redaction.tokens(text));
    }
}
