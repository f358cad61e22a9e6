package io.covey.wire.loop;

import java.util.concurrent.atomic.LongAdder;

/**
 * Measures the rate at which idle connections become active, as those of a fleet of devices do. Such clients send on
 * their own schedule, so a longer linger saves CPU without lowering their throughput. The whole
 * node decides whether there is such traffic, or more event loops would switch the batching off. Confined to one loop.
 */
final class SporadicTraffic {
    static final long WINDOW_NANOS = 64_000_000;

    /** With fewer arrivals on the node in a window, lingering would hardly batch anything. */
    static final int ARRIVALS_MIN = 24;

    /**
     * Traffic counts after this many windows in a row, but stops counting after one. A program that uses many
     * connections one after another, and is slowed down by the linger, therefore loses little.
     */
    static final int WINDOWS_MIN = 8;

    /** The linger is stretched up to this many times, at rates up to {@link #ARRIVALS_PER_STEP}. */
    private static final int STRETCH_MAX = 3;

    /** The stretch falls by one for this many arrivals on this loop in a window: about 4,000 a second. */
    private static final int ARRIVALS_PER_STEP = 256;

    private final LongAdder nodeArrivals;
    private long nodeArrivalsBefore;
    private long windowEndsNanos;
    private int arrivals;
    private int windows;
    private int stretch;

    SporadicTraffic(LongAdder nodeArrivals, long nowNanos) {
        this.nodeArrivals = nodeArrivals;
        windowEndsNanos = nowNanos + WINDOW_NANOS;
    }

    void arrived() {
        arrivals++;
        nodeArrivals.increment();
    }

    void advance(long nowNanos) {
        long lateNanos = nowNanos - windowEndsNanos;
        if (lateNanos >= 0) {
            long perWindow = arrivals * WINDOW_NANOS / (WINDOW_NANOS + lateNanos);
            long ofNode = nodeArrivals.sum() - nodeArrivalsBefore;
            nodeArrivalsBefore += ofNode;
            windows = ofNode * WINDOW_NANOS / (WINDOW_NANOS + lateNanos) < ARRIVALS_MIN
                    ? 0
                    : Math.min(WINDOWS_MIN, windows + 1);
            stretch = windows < WINDOWS_MIN ? 0 : (int) Math.max(1, STRETCH_MAX - perWindow / ARRIVALS_PER_STEP);
            arrivals = 0;
            windowEndsNanos = nowNanos + WINDOW_NANOS;
        }
    }

    /** Returns the factor for the linger and the pacing interval, or 0 if there is too little such traffic. */
    int stretch() {
        return stretch;
    }
}
