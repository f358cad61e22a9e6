package io.covey.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.covey.cluster.DaemonThreads;
import io.covey.server.management.RecentLog;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a hung disk or a full pipe from blocking the threads that log. Unlike Logback's asynchronous appender, it waits
 * while the output works, so the last lines before a crash are not lost.
 */
final class TimeLimitedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int QUEUED_LINES_MAX = 1_024;

    private static final long WAIT_MILLIS = 250;

    /** After a timeout, no caller waits for this long, so that a slow output does not delay each line. */
    private static final long DISTRUST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Logger root;
    private final List<Appender<ILoggingEvent>> outputs = new CopyOnWriteArrayList<>();
    private final ExecutorService writer = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUED_LINES_MAX),
            task -> DaemonThreads.create(task, "covey-log"));
    private final AtomicLong dropped = new AtomicLong();
    private volatile long timedOutNanos = System.nanoTime() - DISTRUST_NANOS;
    private volatile @Nullable Long writingSinceNanos;

    private TimeLimitedAppender(Logger root) {
        this.root = root;
    }

    /** Replaces the appenders of the root logger with one that forwards to them. */
    static TimeLimitedAppender install(LoggerContext context) {
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        String name = TimeLimitedAppender.class.getSimpleName();
        if (root.getAppender(name) instanceof TimeLimitedAppender installed) {
            return installed;
        }
        TimeLimitedAppender appender = new TimeLimitedAppender(root);
        root.iteratorForAppenders().forEachRemaining(appender.outputs::add);
        appender.outputs.removeIf(RecentLog.class::isInstance); // it must keep its lines while the output is blocked
        appender.setContext(context);
        appender.setName(name);
        appender.start();
        root.addAppender(appender);
        appender.outputs.forEach(root::detachAppender);
        return appender;
    }

    /**
     * Replaces an output of the root logger, whether or not this appender is installed.
     *
     * @param close closes the previous output after its last line
     */
    static void replace(
            LoggerContext context, Appender<ILoggingEvent> before, Appender<ILoggingEvent> next, Runnable close) {
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        if (root.getAppender(TimeLimitedAppender.class.getSimpleName()) instanceof TimeLimitedAppender installed) {
            installed.outputs.replaceAll(output -> output.equals(before) ? next : output);
            try {
                installed.writer.execute(close);
            } catch (RejectedExecutionException blocked) {
                root.warn("the previous log output is blocked, and stays open");
            }
        } else {
            root.addAppender(next);
            root.detachAppender(before);
            close.run();
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        try {
            Future<?> written = writer.submit(() -> write(event));
            // An error may be the last line before the process halts.
            if (!isBlocked()
                    && (event.getLevel().equals(Level.ERROR) || System.nanoTime() - timedOutNanos >= DISTRUST_NANOS)) {
                written.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException | ExecutionException notWritten) {
            dropped.incrementAndGet();
        } catch (TimeoutException slow) {
            timedOutNanos = System.nanoTime();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(ILoggingEvent event) {
        writingSinceNanos = System.nanoTime();
        try {
            outputs.forEach(output -> output.doAppend(event));
            long count = dropped.getAndSet(0);
            if (count > 0) {
                String text = "dropped log lines, because the log output was blocked; count=" + count;
                outputs.forEach(
                        output -> output.doAppend(new LoggingEvent(getName(), root, Level.WARN, text, null, null)));
            }
        } finally {
            writingSinceNanos = null;
        }
    }

    boolean isBlocked() {
        Long since = writingSinceNanos;
        return since != null && System.nanoTime() - since > BLOCKED_NANOS;
    }
}
