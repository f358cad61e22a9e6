package io.covey.broker.tenant;

import io.covey.bucket.tenant.FairShare;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;

/** A node's space for queues: on disk, or else in memory. */
public record QueueSpace(long usedBytes, long bytesMax) {
    static final QueueSpace UNLIMITED = new QueueSpace(0, Long.MAX_VALUE);

    /** Returns the limit for all deferred queues together. */
    long deferredBytesMax() {
        return bytesMax / 4;
    }

    /**
     * Returns the tenants that must stop adding to shared queues, which leave a third of the space to the others. Their own
     * queues do not count, because both fair shares and eviction start with the largest tenant.
     */
    Set<String> aboveFairShare(Map<String, TenantStatus> tenants) {
        ToLongFunction<String> size =
                name -> Objects.requireNonNull(tenants.get(name)).shared().bytes();
        long total = tenants.keySet().stream().mapToLong(size).sum();
        // The sizes are those of the whole cluster, and count a message once per queue.
        long used = Math.min(usedBytes, total);
        double scale = (double) used / Math.max(1, total);
        return FairShare.exceeding(
                tenants.keySet(), name -> (long) (scale * size.applyAsLong(name)), used, bytesMax / 3 * 2);
    }
}
