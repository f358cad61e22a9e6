package io.covey.deadletter;

import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.protocol.topic.Namespace;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides the space for denied publishes among users, by a dynamic threshold: a user's share is a fraction of the space
 * that is still free. The shares shrink as more users fill theirs, so all stay within the space, and a further user
 * always finds some. The users of a tenant divide a part of the space in the same way. Immutable.
 */
public final class DenialBudget {
    static final DenialBudget EMPTY = new DenialBudget(0, Map.of(), Map.of());

    private static final int USER_DIVISOR = 64;

    /** A tenant's letters take at most this fraction of the space, and of its quota, which they must not exhaust. */
    private static final int TENANT_DIVISOR = 4;

    private final long usedBytes;
    private final Map<String, Long> usedByTenant;
    private final Map<String, Long> largestByTenant;

    private DenialBudget(long usedBytes, Map<String, Long> usedByTenant, Map<String, Long> largestByTenant) {
        this.usedBytes = usedBytes;
        this.usedByTenant = usedByTenant;
        this.largestByTenant = largestByTenant;
    }

    /** Returns the budget after a measurement, which has one listing per partition. */
    public static DenialBudget of(Collection<List<Result.SinkQueueList.Queue>> listings, long spaceBytes) {
        Map<String, Long> used = new HashMap<>();
        Map<String, Long> largest = new HashMap<>();
        for (List<Result.SinkQueueList.Queue> listing : listings) {
            for (Result.SinkQueueList.Queue queue : listing) {
                String user = DeniedQueue.userOf(queue.id());
                if (user != null && queue.messages() > 0) {
                    String tenant = Namespace.tenantOf(user);
                    // Wills and delayed messages may exceed a share, which must not reduce those of the others.
                    used.merge(tenant, Math.min(queue.bytes(), spaceBytes / USER_DIVISOR), Long::sum);
                    largest.merge(tenant, queue.bytes(), Math::max);
                }
            }
        }
        return new DenialBudget(
                used.values().stream().mapToLong(Long::longValue).sum(), used, largest);
    }

    /** Returns the share of a user of this tenant, or of the global namespace for the empty string. */
    public long share(String tenant, long quotaBytes, long spaceBytes) {
        long share = (spaceBytes - usedBytes) / USER_DIVISOR;
        if (!tenant.isEmpty()) {
            long free = Math.min(spaceBytes, quotaBytes) / TENANT_DIVISOR - usedByTenant.getOrDefault(tenant, 0L);
            share = Math.min(share, free / (USER_DIVISOR / TENANT_DIVISOR));
        }
        return Math.max(0, share);
    }

    /**
     * Returns whether a user has nearly no space left.
     *
     * @param quotas the quota of queued bytes by tenant, for those that have one
     */
    public boolean isFull(Map<String, Long> quotas, long spaceBytes) {
        return largestByTenant.entrySet().stream().anyMatch(largest -> {
            long share = share(largest.getKey(), quotas.getOrDefault(largest.getKey(), Long.MAX_VALUE), spaceBytes);
            return largest.getValue() >= share - share / 8;
        });
    }
}
