package io.covey.local;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits eviction to what publishes have added since the node's replicas or its limit last changed. Confined
 * to the maintenance thread, except for {@link #isSuspended}.
 *
 * <p>The backlog is the size of the waiting messages on disk and in memory, so a spill does not add to it.
 */
final class EvictionAllowance {
    /** A node that evicts continuously is at its limit, and must keep evicting after a slightly uneven placement. */
    private static final int TOLERANCE_PERCENT = 110;

    /** A published message may reach the disk only with a later batch. */
    private static final long PUBLISH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(EvictionAllowance.class);

    private long protectedBytes;
    private boolean published;
    private long publishedAtNanos;
    private volatile boolean suspended;

    /** Exempts a backlog of this size from eviction. */
    void protect(long backlogBytes) {
        protectedBytes = backlogBytes;
        published = false;
    }

    /** Suspends eviction if new replicas or a new limit have put the node far above the limit. */
    void reassess(long usedBytes, long bytesMax) {
        boolean over = usedBytes > bytesMax / 100 * TOLERANCE_PERCENT;
        if (over && !suspended) {
            LOG.warn(
                    "existing queues exceed their limit, and are not evicted; bytes={} limit={}. Raise the limit, add a node,"
                            + " or let the subscribers catch up",
                    usedBytes,
                    bytesMax);
        }
        suspended = over;
    }

    void published(long nowNanos) {
        published = true;
        publishedAtNanos = nowNanos;
    }

    /** Follows the queues as they shrink. */
    void sample(long backlogBytes, long usedBytes, long bytesMax) {
        protectedBytes = Math.min(protectedBytes, backlogBytes);
        suspended = suspended && usedBytes > bytesMax;
    }

    /** Returns how many bytes may be evicted now. */
    long bytes(long backlogBytes, long nowNanos) {
        boolean allowed = !suspended && published && nowNanos - publishedAtNanos < PUBLISH_NANOS;
        return allowed ? Math.max(0, backlogBytes - protectedBytes) : 0;
    }

    boolean isSuspended() {
        return suspended;
    }
}
