package io.covey.broker.tenant;

import java.util.Map;

/** The quotas of all tenants. Those without an entry have the defaults. */
public record TenantQuotas(TenantQuota defaults, Map<String, TenantQuota> byName) {
    public static final TenantQuotas UNLIMITED = new TenantQuotas(TenantQuota.UNLIMITED, Map.of());

    public TenantQuotas {
        byName = Map.copyOf(byName);
    }

    public TenantQuota of(String tenant) {
        return byName.getOrDefault(tenant, defaults);
    }
}
