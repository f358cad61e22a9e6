package io.covey.server.management;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.covey.broker.spi.Redaction;
import io.covey.redaction.ControlCharacters;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Keeps the first and the latest log lines of this process in memory, for bug reports. It omits what Covey does not keep
 * free of secrets and payloads: the levels below INFO, and the texts of plugins and of other libraries' exceptions.
 * Thread-safe.
 */
public final class RecentLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int FIRST_CHARS_MAX = 16 << 10;
    static final int LATEST_CHARS_MAX = 256 << 10;

    private static final int MESSAGE_CHARS_MAX = 4 << 10;
    private static final int FRAMES_MAX = 30;
    private static final int CAUSES_MAX = 5;
    private static final String NAME = "RECENT";
    private static final String OMITTED = "[omitted]";

    private static final Pattern TRUSTED_LOGGER =
            Pattern.compile("ROOT|io\\.covey\\.(?!plugin\\.).*|(com\\.hazelcast|io\\.vertx|io\\.netty)\\..*");

    /** The exceptions whose messages name only files, addresses, code or sizes. */
    private static final Pattern TRUSTED_EXCEPTION =
            Pattern.compile("java\\.(net|nio)\\..*|java\\.lang\\.(NullPointerException|OutOfMemoryError)");

    /** The lines whose reason is the text of a plugin or of a sink's target, which may quote a message. */
    private static final Pattern FOREIGN_REASON =
            Pattern.compile("(?s)^((?:a call of a plugin failed|sink cannot deliver).*? reason=).*");

    private final StringBuilder first = new StringBuilder();
    private final ArrayDeque<String> latest = new ArrayDeque<>();
    private int latestChars;
    private long dropped;

    private RecentLog() {}

    /** Starts keeping the lines of a context, unless that has begun. */
    public static void install(LoggerContext context) {
        ch.qos.logback.classic.Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        if (root.getAppender(NAME) == null) {
            RecentLog log = new RecentLog();
            log.setContext(context);
            log.setName(NAME);
            log.start();
            root.addAppender(log);
        }
    }

    /** Returns the kept lines of a logging context. An embedded node logs to its application, and has none. */
    static String of(Object context) {
        return context instanceof LoggerContext logback
                        && logback.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).getAppender(NAME)
                                instanceof RecentLog log
                ? log.text()
                : "this process keeps no log lines\n";
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(Level.INFO)) {
            add(format(event));
        }
    }

    private static String format(ILoggingEvent event) {
        boolean isTrusted = TRUSTED_LOGGER.matcher(event.getLoggerName()).matches();
        String message = isTrusted
                ? FOREIGN_REASON
                        .matcher(String.valueOf(event.getFormattedMessage()))
                        .replaceFirst("$1" + OMITTED)
                : OMITTED;
        StringBuilder text = new StringBuilder("%s %-5s %s - %s\n"
                .formatted(event.getInstant(), event.getLevel(), event.getLoggerName(), clean(message)));
        IThrowableProxy thrown = event.getThrowableProxy();
        for (int depth = 0; thrown != null && depth < CAUSES_MAX; depth++, thrown = thrown.getCause()) {
            text.append(depth == 0 ? "    " : "    Caused by: ").append(thrown.getClassName());
            if (thrown.getMessage() != null) {
                text.append(": ").append(isTrusted && isTrusted(thrown) ? clean(thrown.getMessage()) : OMITTED);
            }
            text.append('\n');
            Arrays.stream(thrown.getStackTraceElementProxyArray())
                    .limit(FRAMES_MAX)
                    .forEach(frame -> text.append("        ").append(frame).append('\n'));
        }
        return text.toString();
    }

    /** An exception with a cause often repeats the message of that. */
    private static boolean isTrusted(IThrowableProxy thrown) {
        StackTraceElementProxy[] frames = thrown.getStackTraceElementProxyArray();
        boolean isOwn = frames.length > 0
                && frames[0].getStackTraceElement().getClassName().startsWith("io.covey.");
        return (isOwn || TRUSTED_EXCEPTION.matcher(thrown.getClassName()).matches())
                && (thrown.getCause() == null || isTrusted(thrown.getCause()));
    }

    private static String clean(String text) {
        String safe = ControlCharacters.escape(Redaction.tokens(text));
        return safe.length() > MESSAGE_CHARS_MAX ? safe.substring(0, MESSAGE_CHARS_MAX) + "..." : safe;
    }

    private synchronized void add(String entry) {
        if (latest.isEmpty() && first.length() + entry.length() <= FIRST_CHARS_MAX) {
            first.append(entry);
            return;
        }
        latest.add(entry);
        latestChars += entry.length();
        for (; latestChars > LATEST_CHARS_MAX; dropped++) {
            latestChars -= latest.remove().length();
        }
    }

    private synchronized String text() {
        return first + (dropped == 0 ? "" : "[" + dropped + " lines are no longer kept]\n") + String.join("", latest);
    }
}
