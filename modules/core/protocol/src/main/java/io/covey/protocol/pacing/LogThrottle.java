package io.covey.protocol.pacing;

/**
 * The rate limit of a log statement: admits a number of lines per period, and counts the others. A period starts with
 * its first line. Not thread-safe.
 */
public final class LogThrottle {
    private final long periodNanos;
    private final int linesMax;
    private long startNanos;
    private int lines;
    private long suppressed;

    /** Creates a throttle that admits one line per period. */
    public LogThrottle(long periodNanos) {
        this(periodNanos, 1);
    }

    public LogThrottle(long periodNanos, int linesMax) {
        this.periodNanos = periodNanos;
        this.linesMax = linesMax;
    }

    /** Returns whether the caller may log a line now. Otherwise the line counts as suppressed. */
    public boolean tryAcquire(long nowNanos) {
        if (isIdle(nowNanos)) {
            startPeriod(nowNanos);
        } else if (lines < linesMax) {
            lines++;
        } else {
            suppressed++;
            return false;
        }
        return true;
    }

    /** Starts a period, as if a line had been logged now. */
    public void startPeriod(long nowNanos) {
        startNanos = nowNanos;
        lines = 1;
    }

    /** Returns whether no period is running. */
    public boolean isIdle(long nowNanos) {
        return lines == 0 || nowNanos - startNanos >= periodNanos;
    }

    /** Returns and resets the number of suppressed lines. */
    public long takeSuppressed() {
        long taken = suppressed;
        suppressed = 0;
        return taken;
    }
}
