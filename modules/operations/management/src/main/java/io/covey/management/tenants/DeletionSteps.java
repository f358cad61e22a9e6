package io.covey.management.tenants;

import io.covey.api.Missing;
import io.covey.api.TenantsApi;
import io.covey.api.TenantsApi.TenantDeleted;
import io.covey.broker.Node;
import io.covey.broker.operator.TenantDeletion;
import io.covey.broker.query.QueryPage;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.config.TenantKeys;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.admin.TenantAccounts;
import io.covey.management.http.Reply;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Context;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request to delete a tenant. It closes the tenant's topics, then checks the shared queues, and only then deletes, so
 * that no queued message can bring data back after a complete deletion. Confined to the management event loop.
 *
 * @param settings null if this node's settings cannot change at runtime
 */
record DeletionSteps(
        Node node,
        Supplier<Configuration> configuration,
        @Nullable OverrideRoutes settings,
        TenantAccounts accounts,
        TenantsApi.DeletionRequest request,
        Reply<TenantDeleted> reply) {

    void begin() {
        Key<Boolean> deleted = TenantKeys.DELETED.named(request.name());
        Iterator<String> groups = (request.purge() ? groups() : List.<String>of()).iterator();
        if (settings == null || configuration.get().get(deleted) || !TenantRoutes.isUpgraded(node)) {
            resetGroups(groups);
        } else {
            settings.change(reply.context(), Map.of(deleted.name(), "true"), status -> resetGroups(groups));
        }
    }

    private List<String> groups() {
        Configuration now = configuration.get();
        return now.names(Declared.SECTION).stream()
                .filter(group -> now.get(Declared.TENANT.named(group)).equals(request.name()))
                .toList();
    }

    /** A group of a file keeps its overrides, because one of them may be what confines it to the tenant. */
    private void resetGroups(Iterator<String> groups) {
        while (settings != null && groups.hasNext()) {
            String group = groups.next();
            if (configuration.get().source(Declared.FILTER.named(group)).equals(Configuration.RUNTIME_OVERRIDE)) {
                settings.resetSection(reply.context(), Declared.SECTION + "." + group, () -> resetGroups(groups));
                return;
            }
        }
        Context own = reply.context().vertx().getOrCreateContext();
        TenantDeletion deletion = node.tenantDeletion();
        deletion.findHolders(
                request.name(),
                holders -> deletion.run(request.name(), data -> own.runOnContext(back -> finish(holders, data))));
    }

    private void finish(QueryPage<String> holders, QueryPage<Integer> data) {
        List<Integer> missing = Stream.concat(holders.missing().stream(), data.missing().stream())
                .distinct()
                .sorted()
                .toList();
        boolean isEmpty = holders.first().isEmpty() && data.first().isEmpty() && missing.isEmpty();
        Consumer<TenantAccounts.Remaining> respond = left -> reply.send(new TenantDeleted(
                data.total() + left.deleted(),
                isEmpty && (!request.purge() || left.users().isEmpty()),
                holders.first().stream().distinct().sorted().toList(),
                left.users(),
                left.tokens(),
                groups(),
                Missing.ofPartitions(missing)));
        if (!isEmpty) {
            respond.accept(new TenantAccounts.Remaining(List.of(), List.of(), 0));
        } else if (request.purge()) {
            accounts.delete(reply.context(), Namespace.of(request.name()), respond);
        } else {
            accounts.list(reply.context(), Namespace.of(request.name()), respond);
        }
    }
}
