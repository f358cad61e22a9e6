package io.covey.observability;

import io.covey.broker.tenant.SharedUse;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantReport;
import io.covey.broker.tenant.TenantResource;
import io.covey.broker.tenant.TenantStatus;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the usage of tenants in the metrics, and their exhausted quotas in the log. */
public final class TenantMetrics implements MultiCollector {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.Tenants");
    private static final long LOG_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int LINES_PER_CALL = 20;

    private final Supplier<@Nullable TenantReport> reports;
    final IntSupplier tenantsMax;
    private final Map<String, Long> loggedNanos = new HashMap<>();

    /** @param tenantsMax how many tenants have their own series */
    public TenantMetrics(Supplier<@Nullable TenantReport> reports, IntSupplier tenantsMax) {
        this.reports = reports;
        this.tenantsMax = tenantsMax;
    }

    @Override
    public MetricSnapshots collect() {
        Meters meters = new Meters();
        TenantReport report = reports.get();
        if (report != null) {
            meters.register(Metric.TENANTS, () -> report.tenants().size());
            report.enforced()
                    .forEach((resource, count) ->
                            meters.register(Metric.TENANT_QUOTA_ENFORCED, () -> count, resource.label()));
            report.byPressure().stream()
                    .limit(tenantsMax.getAsInt())
                    .forEach(tenant -> register(tenant, report.quotas().of(tenant.tenant()), meters));
        }
        return meters.collect();
    }

    private static void register(TenantStatus tenant, TenantQuota quota, Meters meters) {
        meters.register(Metric.TENANT_DEFERRED, tenant.shared()::deferredMessages, tenant.tenant());
        meters.register(Metric.TENANT_ABOVE_SHARE, () -> tenant.aboveShareOf().isEmpty() ? 0 : 1, tenant.tenant());
        for (TenantResource resource : TenantResource.values()) {
            meters.register(Metric.TENANT_USAGE, () -> tenant.used(resource), tenant.tenant(), resource.label());
            if (quota.of(resource) > 0) {
                meters.register(Metric.TENANT_QUOTA, () -> quota.of(resource), tenant.tenant(), resource.label());
            }
        }
    }

    /** Logs the exhausted quotas that were not logged in the last minutes. Call it periodically, on one thread. */
    public void logExhausted(long nowNanos) {
        TenantReport report = reports.get();
        if (report == null) {
            return;
        }
        loggedNanos.values().removeIf(logged -> nowNanos - logged > LOG_AGAIN_NANOS);
        int before = loggedNanos.size();
        for (TenantStatus tenant : report.tenants().values()) {
            if (loggedNanos.size() < before + LINES_PER_CALL) {
                logSharedUse(tenant, nowNanos);
            }
            TenantQuota quota = report.quotas().of(tenant.tenant());
            for (TenantResource resource : TenantResource.values()) {
                if (tenant.isLimited(resource, quota)
                        && loggedNanos.size() < before + LINES_PER_CALL
                        && loggedNanos.putIfAbsent(tenant.tenant() + " " + resource, nowNanos) == null) {
                    LOG.warn(
                            "a tenant has reached a quota; tenant={} quota={} used={} limit={}",
                            tenant.tenant(),
                            resource.label(),
                            tenant.used(resource),
                            quota.of(resource));
                }
            }
        }
    }

    private void logSharedUse(TenantStatus tenant, long nowNanos) {
        if (!tenant.aboveShareOf().isEmpty() && loggedNanos.putIfAbsent(tenant.tenant() + " share", nowNanos) == null) {
            LOG.warn(
                    "rejecting the messages of a tenant above its fair share; tenant={} queue={}; check the consumers",
                    tenant.tenant(),
                    tenant.aboveShareOf());
        }
        SharedUse shared = tenant.shared();
        if (shared.deferredMessages() > 0
                && loggedNanos.putIfAbsent(tenant.tenant() + " deferred " + shared.deferredFull(), nowNanos) == null) {
            LOG.warn(
                    "deferring the messages of a tenant; tenant={} messages={} full={}; see covey tenants",
                    tenant.tenant(),
                    shared.deferredMessages(),
                    shared.deferredFull());
        }
    }
}
