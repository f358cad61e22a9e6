package io.covey.wire.loop;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Derives from the duration of an event loop's iterations how much new work an iteration may take on. Iterations must
 * stay short: a consumer receives at most one in-flight window per iteration, and a lease renewal needs several.
 *
 * <p>If the buckets are the bottleneck instead, iterations are short and commands queue in the lanes. That backlog
 * counts as lag too.
 *
 * <p>Both limits are per iteration, not per second. A loop that lags for another reason, such as a GC pause, is
 * therefore never idle while clients wait.
 *
 * <p>Only the event loop may update it. {@link #acceptsMax} and {@link #overloadSeconds} are thread-safe.
 */
public final class LoopLoad {
    /** The range of new connections per iteration. Some are always admitted, since they may be the consumers. */
    static final int ACCEPTS_MIN = 2;

    public static final int ACCEPTS_MAX = 128;

    private static final int ACCEPTS_INITIAL = 16;

    /** Above this lag, fewer connections are admitted. */
    static final long ACCEPT_LAG_NANOS = 60_000_000;

    /** Above this lag, the loop is overloaded and throttles publishers. */
    static final long OVERLOAD_LAG_NANOS = 100_000_000;

    /** The duration of an iteration that the throttle aims for. */
    static final long TARGET_NANOS = 15_000_000;

    /** The lag is averaged over about this time, so that one slow iteration is no overload. */
    private static final long AVERAGE_NANOS = 500_000_000;

    /** The overload is over when no publisher has had to wait for this long. */
    static final long RECOVERY_NANOS = 1_000_000_000;

    static final int PUBLISHES_MIN = 32;
    private static final int PUBLISHES_MAX = 8192;

    private final LaneBacklog backlog;
    private long startedNanos;
    private long endedNanos;
    private long lagNanos;
    private long congestedNanos;
    private boolean overloaded;
    private boolean publishersWait;
    private int admitted;
    private int publishes = PUBLISHES_MIN;
    private volatile int acceptsMax = ACCEPTS_INITIAL;
    private final AtomicLong overloadNanos = new AtomicLong();

    LoopLoad(long nowNanos) {
        startedNanos = nowNanos;
        endedNanos = nowNanos;
        backlog = new LaneBacklog(nowNanos);
    }

    void iterationStarted(long nowNanos) {
        startedNanos = nowNanos;
        if (nowNanos - endedNanos > RECOVERY_NANOS) {
            overloaded = false;
            backlog.idleUntil(nowNanos);
        }
    }

    long startedNanos() {
        return startedNanos;
    }

    void reportBacklog(long nanos) {
        backlog.report(nanos);
    }

    /** Returns whether the lanes have enough queued, so that more publishes would only wait there. */
    public boolean hasBacklog() {
        return backlog.exceedsTarget(endedNanos);
    }

    void iterationEnded(long nowNanos) {
        long duration = Math.min(nowNanos - startedNanos, 2 * OVERLOAD_LAG_NANOS);
        long idle = Math.min(startedNanos - endedNanos, AVERAGE_NANOS);
        // Weighted by time, since an event is more likely to arrive during a long iteration.
        lagNanos -= lagNanos * idle / AVERAGE_NANOS;
        lagNanos += (duration - lagNanos) * duration / AVERAGE_NANOS;
        if (overloaded) {
            overloadNanos.addAndGet(nowNanos - endedNanos);
            adaptPublishes(duration);
        }
        if (backlog.update(nowNanos) || publishersWait || lagNanos > OVERLOAD_LAG_NANOS) {
            overloaded = true;
            congestedNanos = nowNanos;
        } else if (nowNanos - congestedNanos > RECOVERY_NANOS) {
            overloaded = false;
        }
        if (admitted > 0) {
            adaptAccepts();
        } else if (idle == AVERAGE_NANOS) {
            acceptsMax = ACCEPTS_INITIAL;
        }
        endedNanos = nowNanos;
    }

    private void adaptPublishes(long durationNanos) {
        long change = publishes * (TARGET_NANOS - durationNanos) / TARGET_NANOS * durationNanos / AVERAGE_NANOS;
        if (hasBacklog()) {
            publishes = Math.max(PUBLISHES_MIN, publishes - 1);
        } else if (durationNanos > TARGET_NANOS) {
            publishes = (int) Math.max(Math.max(PUBLISHES_MIN, publishes / 2), publishes + change - 1);
        } else if (publishersWait) {
            publishes = (int) Math.min(PUBLISHES_MAX, publishes + change + 1);
        }
    }

    private void adaptAccepts() {
        int current = acceptsMax;
        if (publishersWait || lagNanos > ACCEPT_LAG_NANOS) {
            acceptsMax = Math.max(ACCEPTS_MIN, current * 7 / 8);
        } else if (2 * admitted >= current) {
            acceptsMax = Math.min(ACCEPTS_MAX, current + 2);
        }
        admitted = 0;
    }

    /** Counts a connection that this iteration has set up. */
    public void admitted() {
        admitted++;
    }

    /** Returns how many new connections an iteration may set up. */
    public int acceptsMax() {
        return acceptsMax;
    }

    /** Returns whether publishers must be throttled. */
    public boolean isOverloaded() {
        return overloaded;
    }

    /** Returns how many publishes of throttled clients an iteration may take on. */
    public int publishes() {
        return publishes;
    }

    /** Records whether throttled publishers have to wait for a later iteration. */
    public void setPublishersWait(boolean waiting) {
        publishersWait = waiting;
    }

    /** Returns the total time for which the loop has been overloaded. */
    public double overloadSeconds() {
        return overloadNanos.get() / 1e9;
    }
}
