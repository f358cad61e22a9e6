package io.covey.broker.tenant;

import java.util.EnumMap;
import java.util.Map;

/**
 * The quotas of one tenant in the whole cluster.
 *
 * @param limits a missing value or 0 is unlimited
 * @param evicts whether the tenant's oldest messages are evicted above its queued bytes, instead of new ones rejected
 */
public record TenantQuota(Map<TenantResource, Long> limits, boolean evicts) {
    public static final TenantQuota UNLIMITED = new TenantQuota(Map.of(), false);

    public TenantQuota {
        Map<TenantResource, Long> copy = new EnumMap<>(TenantResource.class);
        copy.putAll(limits);
        limits = copy;
    }

    /** Returns a limit, or 0 if there is none. */
    public long of(TenantResource resource) {
        return limits.getOrDefault(resource, 0L);
    }

    boolean isReached(TenantResource resource, long used) {
        long limit = of(resource);
        return limit > 0 && used >= limit;
    }
}
