package io.covey.broker.tenant;

import io.covey.broker.link.TenantLoad;
import io.covey.broker.spi.BrokerEvents;
import io.covey.control.EventLoop;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The tenants that are active on one shard. Confined to the shard's event loop, except where a method says otherwise. */
public final class ShardTenants {
    private final EventLoop loop;
    private final BrokerEvents events;
    private final Map<String, LocalTenant> active = new HashMap<>();
    private final long[] enforced = new long[TenantResource.values().length];
    private TenantQuotas quotas = TenantQuotas.UNLIMITED;
    private Map<String, TenantStatus> cluster = Map.of();
    private long reportedMillis;
    private boolean enabled;

    // Publishes arrive in batches of one client, so the latest result saves most lookups.

    private @Nullable LocalTenant latest;

    /** @param enforced the rejections and pauses since the shard's start, by resource */
    record Report(List<TenantLoad> loads, List<Long> enforced) {}

    public ShardTenants(EventLoop loop, BrokerEvents events) {
        this.events = events;
        this.loop = loop;
        this.reportedMillis = loop.monotonicMillis();
    }

    /** Returns the tenant of a client id or topic, or null if it has none. Do not keep the result for long. */
    public @Nullable LocalTenant of(String name) {
        if (latest != null && latest.owns(name)) {
            return latest;
        }
        String tenant = Namespace.isScoped(name) ? Namespace.tenantOf(name) : "";
        if (tenant.isEmpty()) {
            return null;
        }
        LocalTenant known = active.get(tenant);
        latest = known != null ? known : activate(tenant);

        return latest;
    }

    /** Returns whether tenants are measured. */
    public boolean isEnabled() {
        return enabled;
    }

    private LocalTenant activate(String name) {
        LocalTenant tenant = new LocalTenant(name, new TenantThrottle(loop), enforced, events.trafficOf(name));
        tenant.update(quotas, cluster.get(name));
        active.put(name, tenant);
        return tenant;
    }

    /** Applies the quotas and the cluster's latest usage. Thread-safe. */
    void update(TenantQuotas limits, Map<String, TenantStatus> measured) {
        loop.submit(() -> {
            quotas = limits;
            enabled = true;
            cluster = measured;
            active.forEach((name, tenant) -> tenant.update(limits, measured.get(name)));
        });
    }

    /** Reports the load since the previous report, on this shard's event loop, and forgets idle tenants. Thread-safe. */
    void report(Consumer<Report> done) {
        loop.submit(() -> {
            long millis = Math.max(1, loop.monotonicMillis() - reportedMillis);
            reportedMillis += millis;
            latest = null; // it may be removed below
            List<TenantLoad> loads = new ArrayList<>();
            for (Iterator<LocalTenant> tenants = active.values().iterator(); tenants.hasNext(); ) {
                LocalTenant tenant = tenants.next();
                TenantLoad load = tenant.report(millis);
                if (tenant.isIdle()) {
                    tenants.remove();
                } else {
                    loads.add(load);
                }
            }
            done.accept(new Report(loads, Arrays.stream(enforced).boxed().toList()));
        });
    }
}
