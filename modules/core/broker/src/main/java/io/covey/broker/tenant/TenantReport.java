package io.covey.broker.tenant;

import io.covey.bucket.tenant.SharedBacklog;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The tenants of the cluster, as one node has last measured them. Immutable.
 *
 * @param tenants those that have data or clients
 * @param missingPartitions the partitions whose values are older
 * @param enforced how often each quota has rejected or delayed something on this node, since it joined
 * @param shared the queues without a tenant that have messages of tenants
 */
public record TenantReport(
        Map<String, TenantStatus> tenants,
        TenantQuotas quotas,
        List<Integer> missingPartitions,
        Map<TenantResource, Long> enforced,
        List<SharedBacklog> shared) {

    private record Ranked(TenantStatus tenant, double pressure) {}

    /** Returns the status of any tenant. */
    public TenantStatus of(String tenant) {
        TenantStatus known = tenants.get(tenant);
        return known == null ? TenantStatus.idle(tenant) : known;
    }

    /** Returns the active and the configured tenants: those nearest to a quota first, and then the largest. */
    public List<TenantStatus> byPressure() {
        return Stream.concat(tenants.keySet().stream(), quotas.byName().keySet().stream())
                .distinct()
                .map(name -> new Ranked(of(name), of(name).pressure(quotas.of(name))))
                .sorted(Comparator.comparingDouble((Ranked each) -> -each.pressure)
                        .thenComparingLong(each -> -each.tenant.used(TenantResource.CONNECTIONS))
                        .thenComparing(each -> each.tenant.tenant()))
                .map(Ranked::tenant)
                .toList();
    }
}
