package io.covey.cluster;

import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Corrects Hazelcast's cluster time for delayed heartbeats [monotonic expiry]. Thread-safe.
 *
 * <p>Hazelcast sets the time to the timestamp of the oldest member's heartbeat, even if that waited for seconds in the
 * socket of a paused node. A node that started serving at that moment would stay behind, and its messages would expire
 * early on the others. Delay only lowers a sample, so the highest recent sample is the most accurate.
 */
public final class HeartbeatTime {
    /** The window counts samples instead of time, so that those from before a pause outlast it. */
    static final int SAMPLES = 10;

    static final long SAMPLE_INTERVAL_MILLIS = 1_000;

    /** A larger step back is a change of the cluster time, and applies at once. */
    static final long DELAY_MILLIS_MAX = 60_000;

    private final LongSupplier nanos;
    /** Cluster time minus monotonic time. */
    private final long[] offsetsMillis = new long[SAMPLES];

    private @Nullable UUID source;
    private int next;
    private long sampledAtMillis;

    public HeartbeatTime(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Returns the corrected time in epoch milliseconds.
     *
     * @param oldestMember the source of the time; a new source discards the samples
     * @param clusterMillis Hazelcast's cluster time
     */
    public synchronized long correct(UUID oldestMember, long clusterMillis) {
        long now = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
        long offset = clusterMillis - now;
        if (!oldestMember.equals(source) || highestOffset() - offset > DELAY_MILLIS_MAX) {
            source = oldestMember;
            Arrays.fill(offsetsMillis, offset);
            sampledAtMillis = now;
        } else if (now - sampledAtMillis >= SAMPLE_INTERVAL_MILLIS) {
            offsetsMillis[next] = offset;
            next = (next + 1) % SAMPLES;
            sampledAtMillis = now;
        }
        return now + Math.max(offset, highestOffset());
    }

    private long highestOffset() {
        long highest = Long.MIN_VALUE;
        for (long offset : offsetsMillis) {
            highest = Math.max(highest, offset);
        }
        return highest;
    }
}
