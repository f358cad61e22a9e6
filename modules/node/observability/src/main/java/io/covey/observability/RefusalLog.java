package io.covey.observability;

import io.covey.protocol.pacing.LogThrottle;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A rate-limited log of refusals. A client's first refusal is logged immediately, and repeats are summarized once a
 * minute. If many clients are refused for one reason, only some are named and the rest are counted, so that they do not
 * hide clients with other reasons. Output and memory are bounded, since clients can cause any number of refusals.
 * Thread-safe.
 */
public final class RefusalLog {
    static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The maximum number of clients that are logged individually per period. */
    static final int LINES_MAX = 100;

    /** The maximum number of clients that are logged individually per reason and period. */
    static final int LINES_OF_REASON_MAX = 20;

    private final Consumer<String> line;
    private final String counters;
    private final Map<String, RepeatCount> known = new HashMap<>();

    /** The number of suppressed refusals per reason, in order of first occurrence. */
    private final Map<String, Long> others = new LinkedHashMap<>();

    /** The number of suppressed refusals whose reason did not fit into {@link #others}. */
    private long uncounted;

    private final LogThrottle summaries = new LogThrottle(PERIOD_NANOS);

    private static final class RepeatCount {
        private final String reason;
        private String last;
        private long again;

        RepeatCount(String reason, String first) {
            this.reason = reason;
            last = first;
        }
    }

    /** @param counters the metrics that count all refusals */
    public RefusalLog(Consumer<String> line, long nowNanos, String counters) {
        this.line = line;
        this.counters = counters;
        summaries.startPeriod(nowNanos);
    }

    /**
     * Logs a client's first refusal, or counts a repeat.
     *
     * @param who the key that identifies the client
     * @param reason the text by which suppressed refusals of different clients are grouped
     */
    public synchronized void log(String who, String reason, String text, long nowNanos) {
        tick(nowNanos);
        RepeatCount present = known.get(who);
        if (present != null) {
            present.last = text;
            present.again++;
        } else if (hasCapacity(reason)) {
            known.put(who, new RepeatCount(reason, text));
            line.accept(text);
        } else {
            count(reason);
        }
    }

    /**
     * Counts a repeated refusal of a client. Returns false, and counts nothing, if the client was not logged before.
     */
    synchronized boolean again(String who, long nowNanos) {
        tick(nowNanos);
        RepeatCount present = known.get(who);
        if (present != null) {
            present.again++;
        }
        return present != null;
    }

    /** Returns whether another client can be logged individually for this reason in the current period. */
    synchronized boolean hasCapacity(String reason) {
        return known.size() < LINES_MAX
                && known.values().stream()
                                .filter(repeated -> repeated.reason.equals(reason))
                                .count()
                        < LINES_OF_REASON_MAX;
    }

    /** Counts a refusal that is not logged individually. */
    synchronized void count(String reason) {
        if (others.size() < LINES_OF_REASON_MAX || others.containsKey(reason)) {
            others.merge(reason, 1L, Long::sum);
        } else {
            uncounted++;
        }
    }

    /** Logs the summaries if the period has ended. Call this every few seconds. */
    public synchronized void tick(long nowNanos) {
        if (!summaries.tryAcquire(nowNanos)) {
            return;
        }
        known.values().removeIf(repeated -> repeated.again == 0);
        known.values().forEach(repeated -> {
            line.accept(repeated.last + " (" + repeated.again + " more times in the last minute)");
            repeated.again = 0;
        });
        others.forEach((reason, times) ->
                line.accept("suppressed " + times + " similar lines for other clients in the last minute: " + reason));
        others.clear();
        if (uncounted > 0) {
            line.accept("suppressed " + uncounted + " refusals with other reasons in the last minute. See " + counters);
            uncounted = 0;
        }
    }
}
