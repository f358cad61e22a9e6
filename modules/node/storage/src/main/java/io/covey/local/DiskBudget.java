package io.covey.local;

import io.covey.bucket.spill.SpillPlanner.Summary;
import io.covey.protocol.pacing.LogThrottle;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limit for the queued messages on this node's disk, which warns before it is reached. Confined to the maintenance
 * thread, except for the getters.
 */
final class DiskBudget {

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger(DiskBudget.class);

    private final DiskLimit limit;
    private final Supplier<ClusterLayout> layout;
    private final GrowthRate growth = new GrowthRate();
    private final LogThrottle warningLog = new LogThrottle(WARNING_INTERVAL_NANOS);
    private volatile long secondsUntilFull = -1;
    private volatile List<Summary> largest = List.of();

    DiskBudget(DiskLimit limit, Supplier<ClusterLayout> layout) {
        this.limit = limit;
        this.layout = layout;
    }

    long nominalBytesMax() {
        return limit.nominalBytesMax();
    }

    long bytesMax() {
        return limit.bytesMax();
    }

    boolean isNearlyFull(long bytes) {
        return bytes >= limit.warningBytes(layout.get());
    }

    /** Updates the growth rate. */
    void sample(long bytes, long nowNanos) {
        growth.sample(bytes, nowNanos);
        secondsUntilFull = growth.secondsUntil(bytesMax(), 1);
        if (!isNearlyFull(bytes)) {
            largest = List.of();
        }
    }

    /** Records the largest queues of a node that is nearly full, and logs them every few minutes. */
    void warn(long bytes, List<EvictionOrder.Queue> queues) {
        largest = EvictionOrder.largest(queues);
        if (warningLog.tryAcquire(System.nanoTime())) {
            ClusterLayout cluster = layout.get();
            LOG.warn(
                    "queues on disk are near their limit; bytes={} storage.max-size={} secondsUntilFull={} largest={}."
                            + " {}{}, and check why these subscribers are offline or slow",
                    bytes,
                    bytesMax(),
                    secondsUntilFull < 0 ? "never" : secondsUntilFull,
                    largest.stream()
                            .map(each -> "'" + each.queue().printable() + "':" + each.queueBytes())
                            .collect(Collectors.joining(",")),
                    cluster.nodes() > cluster.replicas()
                            ? "Little or no capacity is left for the loss of a node. "
                            : "",
                    limit.advice());
        }
    }

    /** Returns whether queues of this size leave too little space to count as below the limit again. */
    boolean isAboveTarget(long bytes) {
        return new EvictionOrder(bytesMax()).isAboveTarget(bytes);
    }

    long secondsUntilFull() {
        return secondsUntilFull;
    }

    List<Summary> largest() {
        return largest;
    }
}
