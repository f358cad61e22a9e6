package io.covey.broker.tenant;

import java.util.Map;
import java.util.Set;

/** The quotas of all tenants. Those without an entry have the defaults. */
public record TenantQuotas(
        TenantQuota defaults, Map<String, TenantQuota> byName, Set<String> suspended, Set<String> deleted) {
    public static final TenantQuotas UNLIMITED = new TenantQuotas(TenantQuota.UNLIMITED, Map.of());

    public TenantQuotas {
        byName = Map.copyOf(byName);
    }

    /** Creates quotas under which no tenant is suspended or deleted. */
    public TenantQuotas(TenantQuota defaults, Map<String, TenantQuota> byName) {
        this(defaults, byName, Set.of(), Set.of());
    }

    public TenantQuota of(String tenant) {
        return byName.getOrDefault(tenant, defaults);
    }
}
