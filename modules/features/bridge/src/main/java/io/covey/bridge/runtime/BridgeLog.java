package io.covey.bridge.runtime;

import io.covey.control.EventLoop;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.pacing.LogThrottle;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts per-message events of one bridge. Each log statement is rate-limited per minute; suppressed lines are
 * logged as a count. Owned by the event loop.
 */
public final class BridgeLog {
    /** The lines per minute for log statements that identify a message which the operator may need to find. */
    public static final int MESSAGE_LINES = 100;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.bridge.Bridge");
    private static final long MINUTE_MILLIS = 60_000;
    private static final long RECENT_MILLIS = 15 * MINUTE_MILLIS;
    private static final int TOPIC_CHARACTERS_MAX = 200;

    private final String name;
    private final EventLoop loop;
    private final BridgeEvents events;
    private final Map<String, LogThrottle> throttles = new LinkedHashMap<>();
    private long recentLossUntilMillis = Long.MIN_VALUE;

    BridgeLog(String name, EventLoop loop, BridgeEvents events) {
        this.name = name;
        this.loop = loop;
        this.events = events;
    }

    /** Logs a warning, unless this statement has had {@code linesPerMinute} lines in the current minute. */
    public void warn(String statement, int linesPerMinute, Supplier<String> details) {
        LogThrottle throttle = throttles.computeIfAbsent(
                statement, first -> new LogThrottle(TimeUnit.MINUTES.toNanos(1), linesPerMinute));
        long now = nowNanos();
        if (throttle.isIdle(now)) {
            logSuppressed(statement, throttle);
        }
        if (throttle.tryAcquire(now)) {
            LOG.warn("{}; name={} {}", statement, name, details.get());
        }
    }

    private long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(loop.monotonicMillis());
    }

    /** Counts and logs a message that is lost. */
    public void dropped(boolean out, BridgeEvents.Drop reason, String topic, String detail) {
        count(out, reason);
        warn(
                "bridge dropped " + (out ? "an outgoing" : "an incoming") + " message (" + label(reason) + ")",
                reason == BridgeEvents.Drop.SLOW ? 1 : MESSAGE_LINES,
                () -> "topic=" + printable(topic) + "; " + detail);
    }

    /** Counts a message that did not reach the other side; the caller logs it. */
    public void count(boolean out, BridgeEvents.Drop reason) {
        events.dropped(out, reason);
        noteLoss();
    }

    /** Counts a message that was moved to the dead-letter queue, and is therefore not lost; the caller logs it. */
    public void countDeadLetter(BridgeEvents.Drop reason) {
        events.deadLettered(reason);
    }

    public void noteLoss() {
        recentLossUntilMillis = loop.monotonicMillis() + RECENT_MILLIS;
    }

    public boolean hasRecentLoss() {
        return loop.monotonicMillis() < recentLossUntilMillis;
    }

    /** Logs the counts of suppressed lines, either for statements whose minute has elapsed or for all. */
    public void flush(boolean all) {
        long now = nowNanos();
        throttles.forEach((statement, throttle) -> {
            if (all || throttle.isIdle(now)) {
                logSuppressed(statement, throttle);
            }
        });
    }

    private void logSuppressed(String statement, LogThrottle throttle) {
        long suppressed = throttle.takeSuppressed();
        if (suppressed > 0) {
            LOG.warn("{}; name={} moreInLastMinute={}", statement, name, suppressed);
        }
    }

    public static String label(BridgeEvents.Drop reason) {
        return reason.name().toLowerCase(Locale.ROOT);
    }

    public static String code(ReasonCode reason) {
        return String.format(Locale.ROOT, "0x%02X %s", reason.value(), reason);
    }

    /** Shortens a topic and replaces its control characters, since clients choose topics. */
    public static String printable(String topic) {
        String start = topic.length() > TOPIC_CHARACTERS_MAX ? topic.substring(0, TOPIC_CHARACTERS_MAX) + "..." : topic;
        return start.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    }
}
