package io.covey.cluster.pacing;

import java.util.Arrays;

/**
 * Adapts how long a shard waits for each partition's response. An owner also executes the attempts that have
 * timed out, so with a fixed timeout the retries would keep an overloaded cluster overloaded [degraded progress]. Confined
 * to the shard's event loop.
 */
public final class ResponseTimeouts {
    /** Half the time after which a silent lane counts as stuck. */
    private static final long MICROS_MAX = 30_000_000;

    private final long microsMin;
    private final long[] micros;

    public ResponseTimeouts(int partitions, long microsMin) {
        this.microsMin = microsMin;
        this.micros = new long[partitions];
        reset();
    }

    public long micros(int partition) {
        return micros[partition];
    }

    /** Returns whether the partition's last response took longer than the shortest timeout. */
    public boolean isSlow(int partition) {
        return micros[partition] > 2 * microsMin;
    }

    /**
     * Allows the next attempt twice the time that a response took, even a late one. Silence does not raise the timeout,
     * because it may mean that requests are dropped, and the next one must follow soon after that ends.
     */
    public void responded(int partition, long afterMicros) {
        micros[partition] = Math.max(microsMin, Math.min(2 * afterMicros, MICROS_MAX));
    }

    /** Forgets the response times, because a member has left that may have caused them. */
    public void reset() {
        Arrays.fill(micros, microsMin);
    }
}
