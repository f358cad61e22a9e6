package io.covey.server.backend;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Samples the duration of fsync at most once a second, so that a short stall does not move the median. Thread-safe. */
final class SyncTimes {
    private static final int SAMPLES = 31;
    private static final long SPACING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long[] samples = new long[SAMPLES];
    private int next;
    private long sampledNanos;

    SyncTimes(long nowNanos) {
        sampledNanos = nowNanos;
    }

    synchronized void record(long durationNanos, long nowNanos) {
        if (nowNanos - sampledNanos >= SPACING_NANOS) {
            sampledNanos = nowNanos;
            samples[next] = durationNanos;
            next = (next + 1) % SAMPLES;
        }
    }

    /** Returns the median of the latest samples, or 0 until more than half of them have been taken. */
    synchronized long medianMillis() {
        long[] sorted = samples.clone();
        Arrays.sort(sorted);
        return TimeUnit.NANOSECONDS.toMillis(sorted[SAMPLES / 2]);
    }
}
