package io.covey.wire.loop;

import java.util.concurrent.atomic.LongAdder;

/**
 * Decides how long a busy event loop pauses between iterations, so that more events accumulate and share batches,
 * flushes and thread wake-ups. This is like interrupt moderation in network cards. Confined to the event loop.
 *
 * <p>The loop pauses only while at least {@link #CONNECTIONS_MIN} connections are active, or with
 * {@link SporadicTraffic}, so a few request-response clients see no added latency. A loop whose iteration fills the
 * whole interval never pauses.
 */
final class LoopPacer {
    /** The length of the time slices in which active connections are counted. */
    static final long SLICE_NANOS = 8_000_000;

    /** If fewer connections were active in a slice, the loop does not pause in the next slice. */
    static final int CONNECTIONS_MIN = 24;

    /** A connection is idle after this many slices without activity. */
    private static final int IDLE_SLICES = 12;

    private final long intervalNanos;
    private final SporadicTraffic sporadic;
    private long sliceEndsNanos;
    private int slice = 1;
    private int connections;
    private boolean crowded;
    private long lastTurnEndedNanos;

    /**
     * @param intervalNanos the minimum time between the ends of two iterations; 0 disables pausing
     * @param nodeArrivals counts the sporadic traffic of all loops
     * @param nowNanos the current monotonic time
     */
    LoopPacer(long intervalNanos, LongAdder nodeArrivals, long nowNanos) {
        this.intervalNanos = intervalNanos;
        sporadic = new SporadicTraffic(nodeArrivals, nowNanos);
        sliceEndsNanos = nowNanos + SLICE_NANOS;
        lastTurnEndedNanos = nowNanos;
    }

    /**
     * Counts a connection as active in the current slice, and returns the slice number.
     *
     * @param countedIn the value previously returned for this connection, initially 0
     */
    int count(int countedIn) {
        if (countedIn != slice) {
            connections++;
            if (countedIn != 0 && slice - countedIn > IDLE_SLICES && intervalNanos > 0) {
                sporadic.arrived();
            }
        }
        return slice;
    }

    /** Returns whether many connections were active in the previous slice. */
    boolean isCrowded() {
        return crowded;
    }

    /** Returns how long commands should linger, or 0. */
    int lingerMicros(int configuredMicros) {
        return configuredMicros * stretch();
    }

    private int stretch() {
        return Math.max(sporadic.stretch(), crowded ? 1 : 0);
    }

    /** Returns how long the loop should pause after this iteration, in nanoseconds, or 0. */
    long pauseNanos(long nowNanos) {
        if (nowNanos - sliceEndsNanos >= 0) {
            // After an idle period the count belongs to an old slice and is ignored.
            crowded = connections >= CONNECTIONS_MIN && nowNanos - sliceEndsNanos < SLICE_NANOS;
            connections = 0;
            slice = slice == Integer.MAX_VALUE ? 1 : slice + 1;
            sliceEndsNanos = nowNanos + SLICE_NANOS;
        }
        sporadic.advance(nowNanos);
        long due = lastTurnEndedNanos + intervalNanos * stretch();
        if (due - nowNanos <= 0) {
            lastTurnEndedNanos = nowNanos;
            return 0;
        }
        return due - nowNanos;
    }

    /** Records the end of a pause. */
    void resumed(long nowNanos) {
        lastTurnEndedNanos = nowNanos;
    }
}
