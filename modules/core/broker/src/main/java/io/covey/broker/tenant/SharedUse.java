package io.covey.broker.tenant;

import io.covey.bucket.tenant.FairShare;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantSizes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a tenant has in the queues of backends, groups, bridges and sinks, and in its deferred queue.
 *
 * @param bytes all of that
 * @param deferring whether its deferred queue has messages or a worker, so that later messages must pass it too
 * @param deferredFull whether that queue has used up its share of the disk
 * @param filledQueue a session or group of which it has more than its fair share, or the empty string
 */
public record SharedUse(
        long bytes,
        long deferredMessages,
        long deferredBytes,
        boolean deferring,
        boolean deferredFull,
        String filledQueue) {
    static final SharedUse NONE = new SharedUse(0, 0, 0, false, false, "");
    private static final SharedUse DEFERRING = new SharedUse(0, 0, 0, true, false, "");

    /** Returns the use of each tenant in these queues. */
    static Map<String, SharedUse> of(List<SharedBacklog> backlogs, long deferredBytesMax) {
        Map<String, SharedUse> all = new HashMap<>();
        TenantSizes deferred = new TenantSizes();
        for (SharedBacklog backlog : backlogs) {
            TenantSizes sizes = backlog.tenants();
            Set<String> above = backlog.aboveFairShare();
            for (String tenant : sizes.names()) {
                all.merge(
                        tenant,
                        new SharedUse(
                                sizes.bytes(tenant),
                                0,
                                0,
                                false,
                                false,
                                above.contains(tenant) ? backlog.consumer() : ""),
                        SharedUse::plus);
            }
            String owner = SharedBacklog.tenantOfDeferred(backlog.consumer());
            if (!owner.isEmpty()) {
                deferred.addAll(sizes, 1);
                all.merge(owner, DEFERRING, SharedUse::plus);
            }
        }

        Set<String> full =
                FairShare.exceeding(deferred.names(), deferred::bytes, deferred.totalBytes(), deferredBytesMax);
        for (String tenant : deferred.names()) {
            all.merge(
                    tenant,
                    new SharedUse(
                            0, deferred.messages(tenant), deferred.bytes(tenant), true, full.contains(tenant), ""),
                    SharedUse::plus);
        }
        return all;
    }

    SharedUse plus(SharedUse other) {
        return new SharedUse(
                bytes + other.bytes,
                deferredMessages + other.deferredMessages,
                deferredBytes + other.deferredBytes,
                deferring || other.deferring,
                deferredFull || other.deferredFull,
                filledQueue.isEmpty() ? other.filledQueue : filledQueue);
    }
}
