package io.covey.server;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.NodeKeys;
import io.covey.config.TextFile;
import io.covey.reload.PreparedChange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Applies {@code log.format} and {@code log.file} to the appender that logback.xml defines. */
final class LogOutput {
    private static final String CONSOLE = "STDERR";

    private final LoggerContext context;

    /** The appender of logback.xml and its encoder, or null if a custom file has none. */
    private final @Nullable OutputStreamAppender<ILoggingEvent> console;

    private final @Nullable Encoder<ILoggingEvent> text;
    private volatile @Nullable RollingFileAppender<ILoggingEvent> file;
    private List<Object> active = List.of(false, "");

    private LogOutput(LoggerContext context) {
        this.context = context;
        this.console = context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(CONSOLE)
                        instanceof OutputStreamAppender<ILoggingEvent> defined
                ? defined
                : null;
        this.text = console == null ? null : console.getEncoder();
    }

    /** Throws a {@link ConfigurationException} if this process could not write or rotate the log file. */
    static void check(Configuration configuration) {
        String name = configuration.get(NodeKeys.LOG_FILE);
        if (name.isEmpty()) {
            return;
        }
        Path file = Path.of(name).toAbsolutePath();
        Path directory = file.getParent();
        while (directory != null && !Files.exists(directory)) {
            directory = directory.getParent();
        }
        boolean usable = directory != null
                && Files.isDirectory(directory)
                && Files.isWritable(directory)
                && (!Files.exists(file) || (Files.isRegularFile(file) && Files.isWritable(file)));
        // Logback reads the name as a pattern for the rotated files.
        if (!usable || name.matches(".*[%(){}\\\\].*")) {
            throw configuration.notAllowed(
                    NodeKeys.LOG_FILE,
                    name,
                    "a regular file in a directory that this user can write to, without %, \\, parentheses or braces"
                            + " in its path");
        }
    }

    /**
     * Redirects {@code java.util.logging}, and with it {@link System.Logger}, to this process's log. Its level stays at
     * INFO, because JDBC drivers log credentials below that.
     */
    static void includeJavaLogging() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    /** Redirects and formats the log of a context as configured. */
    static LogOutput open(Configuration configuration, LoggerContext context) {
        LogOutput output = new LogOutput(context);
        output.prepare(configuration).apply();
        return output;
    }

    /** Opens the configured output, or throws a {@link ConfigurationException}. Calls must not overlap. */
    PreparedChange prepare(Configuration now) {
        boolean json = now.get(NodeKeys.LOG_FORMAT).equals("json");
        String name = now.get(NodeKeys.LOG_FILE);
        List<Object> wanted = name.isEmpty()
                ? List.of(json, name)
                : List.of(json, name, now.get(NodeKeys.LOG_FILE_SIZE), now.get(NodeKeys.LOG_ROTATED_FILES));
        if (wanted.equals(active)) {
            return PreparedChange.NONE;
        }
        check(now);
        if (console == null || text == null) {
            throw new ConfigurationException(NodeKeys.LOG_FILE + " and " + NodeKeys.LOG_FORMAT
                    + " are not allowed with a custom logback.xml that has no appender named " + CONSOLE);
        }
        Encoder<ILoggingEvent> encoder = json ? jsonEncoder(context) : text;
        RollingFileAppender<ILoggingEvent> next = name.isEmpty() ? null : fileAppender(now, context, encoder);
        return PreparedChange.of(
                () -> {
                    use(console, encoder, next);
                    active = wanted;
                },
                next == null ? () -> {} : next::stop);
    }

    private void use(
            OutputStreamAppender<ILoggingEvent> stderr,
            Encoder<ILoggingEvent> encoder,
            @Nullable RollingFileAppender<ILoggingEvent> next) {
        RollingFileAppender<ILoggingEvent> before = file;
        if (next == null) {
            stderr.setEncoder(encoder);
        }
        file = next;
        if (before != null || next != null) {
            TimeLimitedAppender.replace(
                    context,
                    before == null ? stderr : before,
                    next == null ? stderr : next,
                    before == null ? () -> {} : before::stop);
        }
    }

    private static Encoder<ILoggingEvent> jsonEncoder(LoggerContext context) {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(new JsonLogLayout());
        encoder.start();
        return encoder;
    }

    private static RollingFileAppender<ILoggingEvent> fileAppender(
            Configuration configuration, LoggerContext context, Encoder<ILoggingEvent> encoder) {
        String name = configuration.get(NodeKeys.LOG_FILE);
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setContext(context);
        appender.setName("FILE");
        appender.setFile(name);
        appender.setEncoder(encoder);

        FixedWindowRollingPolicy rotation = new FixedWindowRollingPolicy();
        rotation.setContext(context);
        rotation.setParent(appender);
        rotation.setFileNamePattern(name + ".%i");
        rotation.setMaxIndex(configuration.get(NodeKeys.LOG_ROTATED_FILES));
        rotation.start();

        SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
        trigger.setContext(context);
        trigger.setMaxFileSize(new FileSize(configuration.get(NodeKeys.LOG_FILE_SIZE)));
        trigger.setCheckIncrement(Duration.buildByMilliseconds(0)); // the default checks only once a minute
        trigger.start();

        appender.setRollingPolicy(rotation);
        appender.setTriggeringPolicy(trigger);
        appender.start();
        if (!appender.isStarted()) {
            throw configuration.notAllowed(NodeKeys.LOG_FILE, name, "a file that this user can create and write to");
        }
        return appender;
    }

    /** Opens the log file again, because a tool such as logrotate may have renamed it. */
    void reopen() {
        RollingFileAppender<ILoggingEvent> open = file;
        if (open == null) {
            return;
        }
        try {
            open.openFile(open.getFile());
        } catch (IOException e) {
            LoggerFactory.getLogger(LogOutput.class)
                    .warn("cannot reopen the log file; file={} reason={}", open.getFile(), TextFile.reason(e));
        }
    }
}
