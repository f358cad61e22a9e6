package io.covey.management.tenants;

import io.covey.api.Missing;
import io.covey.api.TenantsApi;
import io.covey.api.TenantsApi.TenantDeleted;
import io.covey.api.confirm.Effect;
import io.covey.broker.Node;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.config.TenantKeys;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.admin.TenantAccounts;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request to delete a tenant. It changes nothing while the shared queues have messages of the tenant, which could
 * bring data back. Otherwise it closes the tenant's topics, checks the queues again, and deletes. Confined to the management event loop.
 *
 * @param settings null if this node's settings cannot change at runtime
 */
record DeletionSteps(
        Node node,
        Supplier<Configuration> configuration,
        @Nullable OverrideRoutes settings,
        TenantAccounts accounts,
        TenantsApi.DeletionRequest request,
        Removal removal,
        Reply<TenantDeleted> reply) {

    private static final int CONFLICT = 409;

    void begin() {
        if (!removal.isDryRun() && !removal.isConfirmed()) {
            ifUnblocked(holders -> close());
            return;
        }
        removal.keepAlive();
        findHolders()
                .compose(holders -> {
                    List<String> blocking = blocking(holders);
                    if (removal.isConfirmed() && !blocking.isEmpty()) {
                        throw new ApiException(
                                CONFLICT,
                                "the tenant still has messages in " + String.join(", ", blocking)
                                        + "; nothing was deleted; let them be consumed, or purge its dead letters, and retry");
                    }
                    removal.scan().addMissing(Missing.ofPartitions(holders.missing()));
                    return removal.survey(this::count).map(blocking);
                })
                .onComplete(
                        blocking -> {
                            if (removal.isDryRun()) {
                                respondUnchanged(blocking);
                            } else if (removal.scan().isCancelled()) {
                                removal.finish();
                            } else {
                                close();
                            }
                        },
                        removal::fail);
    }

    private Future<?> count(Counts counts) {
        Namespace tenant = Namespace.of(request.name());
        Future<?> data = new TenantInventory(node, tenant, removal.scan()).count(counts);
        if (!request.purge()) {
            return data;
        }
        return data.compose(counted -> {
            counts.add(Effect.GROUPS, groups().stream().filter(this::isOverride).count());
            return accounts.count(reply.context(), tenant, counts);
        });
    }

    private void respondUnchanged(List<String> blocking) {
        Effect effect = removal.finish();
        reply.send(new TenantDeleted(
                0,
                false,
                blocking,
                List.of(),
                List.of(),
                groups(),
                removal.scan().missing(),
                blocking.isEmpty() ? effect : new Effect(effect.counts(), null, null)));
    }

    private Future<QueryPage<String>> findHolders() {
        Context own = reply.context().vertx().getOrCreateContext();
        Promise<QueryPage<String>> found = Promise.promise();
        node.tenantDeletion().findHolders(request.name(), holders -> own.runOnContext(back -> found.complete(holders)));
        return found.future();
    }

    /** Returns the shared queues that must still consume messages. The tenant's own queues are deleted with it. */
    private List<String> blocking(QueryPage<String> holders) {
        return holders.first().stream()
                .filter(queue -> !SharedBacklog.tenantOfDeferred(queue).equals(request.name()))
                .filter(queue -> !DeniedQueue.isOf(Namespace.of(request.name()), queue))
                .distinct()
                .sorted()
                .toList();
    }

    private void close() {
        Key<Boolean> deleted = TenantKeys.DELETED.named(request.name());
        if (settings == null || configuration.get().get(deleted)) {
            checkQueues();
        } else {
            settings.change(reply.context(), Map.of(deleted.name(), "true"), status -> checkQueues());
        }
    }

    private void checkQueues() {
        ifUnblocked(holders -> resetGroups((request.purge() ? groups() : List.<String>of()).iterator(), holders));
    }

    /** Continues if no shared queue has messages of the tenant, and otherwise responds with those that have. */
    private void ifUnblocked(Consumer<QueryPage<String>> next) {
        findHolders().onSuccess(holders -> {
            if (blocking(holders).isEmpty() && holders.missing().isEmpty()) {
                next.accept(holders);
            } else {
                removal.scan().addMissing(Missing.ofPartitions(holders.missing()));
                respondUnchanged(blocking(holders));
            }
        });
    }

    private boolean isOverride(String group) {
        return configuration.get().source(Declared.FILTER.named(group)).equals(Configuration.RUNTIME_OVERRIDE);
    }

    private List<String> groups() {
        Configuration now = configuration.get();
        return now.names(Declared.SECTION).stream()
                .filter(group -> now.get(Declared.TENANT.named(group)).equals(request.name()))
                .toList();
    }

    /** A group of a file keeps its overrides, because one of them may be what confines it to the tenant. */
    private void resetGroups(Iterator<String> groups, QueryPage<String> holders) {
        while (settings != null && groups.hasNext()) {
            String group = groups.next();
            if (isOverride(group)) {
                settings.resetSection(
                        reply.context(), Declared.SECTION + "." + group, () -> resetGroups(groups, holders));
                return;
            }
        }
        Context own = reply.context().vertx().getOrCreateContext();
        node.tenantDeletion().run(request.name(), data -> own.runOnContext(back -> finish(holders, data)));
    }

    private void finish(QueryPage<String> holders, QueryPage<Integer> data) {
        List<Integer> missing = Stream.concat(holders.missing().stream(), data.missing().stream())
                .distinct()
                .sorted()
                .toList();
        boolean isEmpty = holders.first().isEmpty() && data.first().isEmpty() && missing.isEmpty();
        Consumer<TenantAccounts.Remaining> respond = left -> {
            int deleted = data.total() + left.deleted();
            boolean complete = isEmpty && (!request.purge() || left.users().isEmpty());
            removal.counts().add(Effect.RECORDS, deleted);
            if (!complete && deleted > 0) {
                removal.leaveRest("");
            }
            reply.send(new TenantDeleted(
                    deleted,
                    complete,
                    holders.first().stream().distinct().sorted().toList(),
                    left.users(),
                    left.tokens(),
                    groups(),
                    Missing.ofPartitions(missing),
                    removal.finish()));
        };
        if (!isEmpty) {
            respond.accept(new TenantAccounts.Remaining(List.of(), List.of(), 0));
        } else if (request.purge()) {
            accounts.delete(reply.context(), Namespace.of(request.name()), respond);
        } else {
            accounts.list(reply.context(), Namespace.of(request.name()), respond);
        }
    }
}
