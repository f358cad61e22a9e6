package io.covey.management.retention;

import io.covey.api.confirm.Effect;
import io.covey.api.confirm.StoredData;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantResource;
import io.covey.protocol.topic.Namespace;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Adds up the queues of the tenants whose messages a lower quota may evict. Confined to the management event loop. */
final class TenantLosses {
    private final StoredFindings findings;
    private final TenantQuotas before;
    private final TenantQuotas after;
    private final Map<String, Size> sizes = new HashMap<>();

    private record Size(long messages, long bytes) {}

    TenantLosses(SettingsChange change) {
        this.findings = change.findings();
        this.before = change.environment().quotas(change.before());
        this.after = change.environment().quotas(change.after());
    }

    /** Returns whether any tenant's messages are evicted at a lower size. */
    boolean mayEvict() {
        return isLower(before.defaults(), after.defaults())
                || Stream.concat(before.byName().keySet().stream(), after.byName().keySet().stream())
                        .anyMatch(tenant -> isLower(before.of(tenant), after.of(tenant)));
    }

    /** Adds the queue of a session or a group, by its scoped name. */
    void add(String queue, long messages, long bytes) {
        String tenant = Namespace.tenantOf(queue);
        if (!tenant.isEmpty() && isLower(before.of(tenant), after.of(tenant))) {
            sizes.merge(
                    tenant,
                    new Size(messages, bytes),
                    (sum, more) -> new Size(sum.messages + more.messages, sum.bytes + more.bytes));
        }
    }

    /** Reports the tenants above their quota. Any of their queued messages may be evicted. */
    void finish() {
        sizes.forEach((tenant, size) -> {
            if (size.bytes >= evictsAt(after.of(tenant))) {
                findings.add("tenants." + tenant, Effect.MESSAGES, size.messages, StoredData.DELETED);
            }
        });
    }

    private static boolean isLower(TenantQuota from, TenantQuota to) {
        return SettingsChange.isLower(evictsAt(from), evictsAt(to));
    }

    private static long evictsAt(TenantQuota quota) {
        return quota.evicts() ? quota.of(TenantResource.QUEUED_BYTES) : 0;
    }
}
