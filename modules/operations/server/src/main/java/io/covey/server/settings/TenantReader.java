package io.covey.server.settings;

import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantResource;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.TenantKeys;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Reads the quotas of the tenants. */
public final class TenantReader {
    private TenantReader() {}

    public static TenantQuotas quotas(Configuration configuration) {
        Map<String, TenantQuota> byName = new HashMap<>();
        for (String tenant : configuration.names(TenantKeys.SECTION)) {
            byName.put(tenant, quota(configuration, TenantKeys.OWN.named(tenant)));
        }
        Set<String> suspended = TenantKeys.tenantsWith(TenantKeys.SUSPENDED, configuration);
        Set<String> deleted = new HashSet<>(TenantKeys.tenantsWith(TenantKeys.DELETED, configuration));
        deleted.retainAll(suspended);
        return new TenantQuotas(quota(configuration, TenantKeys.DEFAULTS), byName, suspended, deleted);
    }

    private static TenantQuota quota(Configuration configuration, TenantKeys.Quotas keys) {
        Map<TenantResource, Long> limits = new EnumMap<>(TenantResource.class);
        for (TenantResource resource : TenantResource.values()) {
            Key<?> key = keys.limit(resource.label());
            limits.put(resource, configuration.number(key.name()));
        }
        return new TenantQuota(limits, configuration.get(keys.overflow()).equals("evict"));
    }
}
