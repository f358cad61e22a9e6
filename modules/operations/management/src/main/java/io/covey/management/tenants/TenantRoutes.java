package io.covey.management.tenants;

import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.Missing;
import io.covey.api.TenantsApi;
import io.covey.api.TenantsApi.QuotaUsage;
import io.covey.api.TenantsApi.TenantDeleted;
import io.covey.api.TenantsApi.TenantList;
import io.covey.api.TenantsApi.TenantPath;
import io.covey.api.TenantsApi.TenantQuery;
import io.covey.api.TenantsApi.TenantView;
import io.covey.api.health.HealthFinding;
import io.covey.api.verdict.ComponentFindings;
import io.covey.broker.Node;
import io.covey.broker.query.QueryPage;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantReport;
import io.covey.broker.tenant.TenantResource;
import io.covey.broker.tenant.TenantStatus;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.TenantKeys;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.admin.TenantAccounts;
import io.covey.management.audit.AuditLog;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.FindingSource;
import io.covey.management.query.IdPattern;
import io.covey.management.query.RunningBroker;
import io.covey.management.query.TenantParameter;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes that list, suspend and delete tenants. Confined to the management event loop. */
public final class TenantRoutes implements Routes, FindingSource {
    /** Each finding is a time series, so the verdict names only the tenants nearest to their quotas. */
    private static final int FINDINGS_MAX = 3;

    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    private final TenantAccounts accounts;
    private final RunningBroker broker;
    private final Supplier<Configuration> configuration;
    private final @Nullable OverrideRoutes settings;
    private final boolean enabled;

    /** @param settings stores suspensions; null if this node's settings cannot change at runtime */
    public TenantRoutes(
            RunningBroker broker,
            Supplier<Configuration> configuration,
            @Nullable OverrideRoutes settings,
            TenantAccounts accounts) {
        this.accounts = accounts;
        this.broker = broker;
        this.configuration = configuration;
        this.settings = settings;
        this.enabled = TenantKeys.isEnabled(configuration.get());
    }

    @Override
    public void mount(Router router) {
        ApiRouter api = new ApiRouter(router)
                .on(TenantsApi.LIST, this::list)
                .on(TenantsApi.SHOW, this::show)
                .on(TenantsApi.ADOPT, this::adopt)
                .on(TenantsApi.DELETE, this::delete);
        OverrideRoutes changeable = settings;
        if (changeable != null) {
            api.on(TenantsApi.SUSPEND, (path, reply) -> changeable.change(reply, suspension(nameOf(path), true)))
                    .on(TenantsApi.RESUME, (path, reply) -> resume(changeable, nameOf(path), reply));
        }
    }

    private void list(TenantQuery query, Reply<TenantList> reply) {
        if (!enabled) {
            reply.send(new TenantList(false, List.of(), 0, Missing.NONE));
            return;
        }
        TenantReport report = report();
        String wanted = Objects.requireNonNullElse(query.contains(), "").toLowerCase(Locale.ROOT);
        List<TenantStatus> matches = report.byPressure().stream()
                .filter(each -> each.tenant().toLowerCase(Locale.ROOT).contains(wanted))
                .toList();
        reply.send(new TenantList(
                true,
                matches.stream()
                        .limit(query.limit())
                        .map(each -> view(each, report))
                        .toList(),
                matches.size(),
                Missing.ofPartitions(report.missingPartitions())));
    }

    private void show(TenantPath path, Reply<TenantView> reply) {
        String name = nameOf(path);
        TenantReport report = report();
        if (!report.tenants().containsKey(name) && !report.quotas().byName().containsKey(name)) {
            throw new ApiException(NOT_FOUND, "the tenant '" + name + "' has no clients, data or settings");
        }
        reply.send(view(report.of(name), report));
    }

    private String nameOf(TenantPath path) {
        if (!enabled) {
            throw new ApiException(CONFLICT, "tenants are not enabled; set tenancy.attribute or listeners.NAME.tenant");
        }
        return TenantParameter.namespace(path.name()).tenant();
    }

    private TenantReport report() {
        TenantReport report = broker.requireServing().tenants();
        if (report == null) {
            throw new ApiException(
                    RunningBroker.UNAVAILABLE, "the tenants are not measured yet; retry when the node is ready");
        }
        return report;
    }

    private TenantView view(TenantStatus tenant, TenantReport report) {
        TenantQuota quota = report.quotas().of(tenant.tenant());
        return new TenantView(
                tenant.tenant(),
                isSuspended(tenant.tenant()),
                quota.evicts() ? "evict" : "reject",
                Arrays.stream(TenantResource.values())
                        .map(each -> new QuotaUsage(
                                each.label(), tenant.used(each), quota.of(each), tenant.isLimited(each, quota)))
                        .toList(),
                tenant.shared().deferredMessages(),
                tenant.aboveShareOf().isEmpty() ? null : tenant.aboveShareOf());
    }

    private boolean isSuspended(String tenant) {
        Configuration now = configuration.get();
        Key<Boolean> key = TenantKeys.SUSPENDED.named(tenant);
        return now.isSet(key) && now.get(key);
    }

    private static Map<String, String> suspension(String tenant, boolean suspended) {
        return Map.of(TenantKeys.SUSPENDED.named(tenant).name(), Boolean.toString(suspended));
    }

    private void resume(OverrideRoutes changeable, String name, Reply<SettingsChanged> reply) {
        if (!TenantKeys.tenantsWith(TenantKeys.DELETED, configuration.get()).contains(name)) {
            changeable.change(reply, suspension(name, false));
            return;
        }
        Context own = reply.context().vertx().getOrCreateContext();
        broker.requireServing()
                .tenantDeletion()
                .findHolders(
                        name,
                        holders -> own.runOnContext(
                                back -> changeable.change(reply, suspension(name, false), leftovers(name, holders))));
    }

    /** Warns of the messages that a new tenant of this name would inherit. */
    private static List<String> leftovers(String name, QueryPage<String> holders) {
        if (!holders.first().isEmpty()) {
            return List.of("the deletion of " + name + " is incomplete; its messages remain in "
                    + String.join(", ", new TreeSet<>(holders.first())));
        }
        return holders.missing().isEmpty()
                ? List.of()
                : List.of("some partitions did not respond, so messages of the deleted " + name + " may remain");
    }

    private void adopt(TenantsApi.AdoptionRequest request, Reply<TenantsApi.SessionsAdopted> reply) {
        String name = nameOf(new TenantPath(request.name()));
        Node node = broker.requireServing();
        if (node.tenantQuotas().deleted().contains(name)) {
            throw new ApiException(CONFLICT, "the tenant '" + name + "' is deleted; resume it first");
        }
        if (request.clients().isEmpty()) {
            throw new ApiException("clients must be a pattern of client ids, such as meter-*");
        }
        AuditLog.setWhat(reply.context(), "moves the sessions " + request.clients() + " into the tenant " + name);
        new AdoptionPage(node, Namespace.of(name), IdPattern.of(request.clients()), reply)
                .begin(Objects.requireNonNullElse(request.after(), ""));
    }

    private void delete(TenantsApi.DeletionRequest request, Reply<TenantDeleted> reply) {
        String name = nameOf(new TenantPath(request.name()));
        if (!isSuspended(name)) {
            throw new ApiException(
                    CONFLICT, "suspend the tenant '" + name + "' first, or its clients would create new data");
        }
        report(); // fails until the node is ready
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of("tenant", name, request.purge()),
                "deletes the data of the tenant " + name
                        + (request.purge() ? ", and its users, tokens and groups" : ""),
                broker.clusterMillis());
        removal.allowNewMessages(request.withNewMessages());
        new DeletionSteps(broker.requireServing(), configuration, settings, accounts, request, removal, reply).begin();
    }

    @Override
    public Future<List<HealthFinding>> findings() {
        Node node = broker.serving();
        TenantReport report = enabled && node != null ? node.tenants() : null;
        if (report == null) {
            return Future.succeededFuture(List.of());
        }
        return Future.succeededFuture(report.byPressure().stream()
                .limit(FINDINGS_MAX)
                .map(each -> view(each, report))
                .flatMap(each -> ComponentFindings.of(each).stream())
                .toList());
    }
}
