package io.covey.broker.tenant;

import io.covey.bucket.tenant.FairShare;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A node's space for queues: on disk, or else in memory.
 *
 * @param evicts whether a full node evicts messages instead of rejecting publishes
 */
public record QueueSpace(long usedBytes, long bytesMax, boolean evicts) {
    static final QueueSpace UNLIMITED = new QueueSpace(0, Long.MAX_VALUE, true);

    /** Returns the limit for all deferred queues together. */
    long deferredBytesMax() {
        return bytesMax / 4;
    }

    /**
     * Returns the tenants that must stop adding to queues. Where the node evicts, their own queues do not count, because
     * eviction takes from the largest tenant anyway. Shared queues then leave a third of the space to those.
     */
    Set<String> aboveFairShare(Map<String, TenantStatus> tenants) {
        ToLongFunction<String> size = name -> {
            TenantStatus tenant = Objects.requireNonNull(tenants.get(name));
            return tenant.shared().bytes() + (evicts ? 0 : tenant.stored().queuedBytes());
        };
        long total = tenants.keySet().stream().mapToLong(size).sum();
        // The sizes are those of the whole cluster, and count a message once per queue.
        long used = Math.min(usedBytes, total);
        double scale = (double) used / Math.max(1, total);
        return FairShare.exceeding(
                tenants.keySet(),
                name -> (long) (scale * size.applyAsLong(name)),
                used,
                evicts ? bytesMax / 3 * 2 : bytesMax);
    }
}
