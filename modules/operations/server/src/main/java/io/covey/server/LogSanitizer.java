package io.covey.server;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.covey.broker.spi.Redaction;
import java.util.regex.Pattern;

/**
 * Formats the message and stack trace of every log event, including those of libraries. Client-supplied text must not
 * forge a log line, control a terminal or leak a JWT. Named in logback.xml.
 */
public final class LogSanitizer extends ThrowableProxyConverter {
    private static final Pattern LINE_BREAKS = Pattern.compile("[\\r\\n]+");

    /** Control characters, Unicode line separators and bidirectional overrides. */
    private static final Pattern UNSAFE =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]");

    private static final String INDENT = "    ";

    @Override
    public String convert(ILoggingEvent event) {
        String message = String.valueOf(event.getFormattedMessage());
        StringBuilder text =
                new StringBuilder(escape(LINE_BREAKS.matcher(message).replaceAll(" | ")));
        // Indented, so that a line break in an exception's message cannot start what looks like another event.
        super.convert(event).lines().forEach(line -> text.append(System.lineSeparator())
                .append(INDENT)
                .append(escape(line.replace("\t", INDENT))));
        return text.toString();
    }

    private static String escape(String text) {
        return escapeUnsafe(Redaction.tokens(text));
    }

    /** Replaces characters that could forge a line or control a terminal with escape sequences. */
    static String escapeUnsafe(String text) {
        return UNSAFE.matcher(text)
                .replaceAll(
                        found -> String.format("\\\\u%04x", (int) found.group().charAt(0)));
    }
}
