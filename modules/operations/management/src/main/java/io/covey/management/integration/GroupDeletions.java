package io.covey.management.integration;

import io.covey.api.GroupsApi.GroupDeleted;
import io.covey.api.GroupsApi.GroupDeletion;
import io.covey.api.Missing;
import io.covey.api.confirm.Effect;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.broker.declared.DeclaredGroups;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.config.Configuration;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Deletes declared groups. A group leaves the configuration of all nodes first, because they would declare it again.
 * Confined to the management event loop.
 */
final class GroupDeletions {

    private static final RpcMethod<GroupFilter, GroupSource> SOURCE =
            new RpcMethod<>("group-source", GroupFilter.class, GroupSource.class);
    private static final int CONFLICT = 409;

    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final Supplier<Configuration> configuration;
    private final GroupDirectory groups;
    private final Rankings rankings;
    private final @Nullable OverrideRoutes settings;

    private record GroupFilter(String filter) {}

    /** @param source where the node's configuration has the group, or null */
    private record GroupSource(String node, @Nullable String source) {}

    GroupDeletions(
            Vertx vertx,
            RunningBroker broker,
            ClusterRpc clusterRpc,
            Supplier<Configuration> configuration,
            GroupDirectory groups,
            @Nullable OverrideRoutes settings) {
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        this.configuration = configuration;
        this.groups = groups;
        this.rankings = new Rankings(vertx, broker);
        this.settings = settings;
        clusterRpc.on(SOURCE, (request, reply) -> reply.accept(source(request.filter())));
    }

    private GroupSource source(String filter) {
        GroupDeclaration own = groups.configured().get(filter);
        return new GroupSource(
                clusterRpc.nodeName(),
                own == null
                        ? null
                        : configuration
                                .get()
                                .source(Declared.FILTER.named(own.name()).name()));
    }

    void delete(GroupDeletion request, Reply<GroupDeleted> reply) {
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of("group", request.name()),
                "deletes the group " + request.name(),
                broker.clusterMillis(),
                Effect.GROUPS,
                Effect.MESSAGES,
                Effect.DEAD_LETTERS);
        removal.allowNewMessages(request.force());
        groups.find(request.name())
                .compose(group -> requireNotInFiles(group, true)
                        .compose(silent -> measure(group)
                                .compose(contents -> removal.isDryRun()
                                        ? Future.succeededFuture(preview(group, contents, silent, removal))
                                        : delete(request, group, contents, removal, reply))))
                .onComplete(reply::send, removal::fail);
    }

    record Contents(long messages, int members, long deadLetters) {}

    /** The most that a request may delete. */
    record Allowance(long messages, long deadLetters) {
        boolean covers(Contents contents) {
            return contents.messages <= messages && contents.deadLetters <= deadLetters;
        }

        /** Returns whether the bucket may remove the declaration of a group that has messages. */
        boolean forces() {
            return messages > 0;
        }
    }

    private Future<Contents> measure(DeclaredGroup group) {
        return backlog(group)
                .compose(messages -> DeadLetterRoutes.onLoop(
                                groups.deadLetters(group).count())
                        .map(deadLetters ->
                                new Contents(messages, group.measured().members(), deadLetters)));
    }

    private Future<GroupDeleted> delete(
            GroupDeletion request, DeclaredGroup group, Contents contents, Removal removal, Reply<?> reply) {
        Allowance allowed = allowance(request, removal);
        if (removal.isConfirmed()) {
            Counts now = new Counts(List.of());
            count(contents, now);
            removal.requireCovered(now);
        } else if (!allowed.covers(contents)) {
            throw new ApiException(
                    CONFLICT,
                    "the group has " + contents.messages() + " messages and " + contents.deadLetters()
                            + " dead letters; confirm their deletion with force=true, or --force");
        } else if (!request.force() && group.measured().history().size().messages() > 0) {
            throw new ApiException(
                    CONFLICT,
                    "the group has a history of "
                            + group.measured().history().size().messages()
                            + " messages; confirm its deletion with force=true, or --force");
        }
        // The group keeps collecting while all nodes change their configuration, so it is measured again.
        return resetOverrides(group, reply)
                .compose(reset -> requireNotInFiles(group, false))
                .compose(missing -> groups.find(request.name())
                        .compose(this::measure)
                        .compose(latest -> {
                            if (!allowed.covers(latest)) {
                                throw hasGrown();
                            }
                            return remove(group, latest, allowed.forces(), removal.counts())
                                    .map(removed -> result(group, latest, missing, removal));
                        }));
    }

    private static Allowance allowance(GroupDeletion request, Removal removal) {
        if (!removal.isConfirmed()) {
            return request.force() ? new Allowance(Long.MAX_VALUE, Long.MAX_VALUE) : new Allowance(0, 0);
        }
        return new Allowance(
                request.force() ? Long.MAX_VALUE : removal.previewed(Effect.MESSAGES),
                removal.previewed(Effect.DEAD_LETTERS));
    }

    private static ApiException hasGrown() {
        return new ApiException(
                CONFLICT,
                "the group has just received messages or dead letters, and stays declared without its configuration;"
                        + " declare it again, or repeat the deletion");
    }

    /** Also counts the messages of a group with members, because they become dead letters when the last one leaves. */
    private static void count(Contents contents, Counts counts) {
        counts.add(Effect.GROUPS, 1);
        counts.add(Effect.MESSAGES, contents.messages());
        counts.add(Effect.DEAD_LETTERS, contents.deadLetters());
    }

    /** The history is not a part of the {@link Contents}, because it grows also while the members keep up. */
    private static void countHistory(DeclaredGroup group, Counts counts) {
        if (group.declaration().history() != null) {
            counts.add(Effect.HISTORY, group.measured().history().size().messages());
        }
    }

    private static GroupDeleted preview(DeclaredGroup group, Contents contents, Missing missing, Removal removal) {
        count(contents, removal.counts());
        countHistory(group, removal.counts());
        return response(contents, missing, removal);
    }

    private static GroupDeleted result(DeclaredGroup group, Contents contents, Missing missing, Removal removal) {
        countHistory(group, removal.counts());
        removal.counts().add(Effect.GROUPS, 1);
        removal.counts().add(Effect.MESSAGES, contents.members() == 0 ? contents.messages() : 0);
        return response(contents, missing, removal);
    }

    private static GroupDeleted response(Contents contents, Missing missing, Removal removal) {
        return new GroupDeleted(
                contents.messages(),
                contents.members(),
                removal.counts().get(Effect.DEAD_LETTERS),
                missing,
                removal.finish());
    }

    /** Reads all queues, because the home of a spread group learns their sizes with a delay. */
    private Future<Long> backlog(DeclaredGroup group) {
        return rankings.rank(new GroupQueuesQuery(group.filter(), ""), GroupQueuesQuery.QUEUES_MAX)
                .map(page -> {
                    if (!page.missing().isEmpty()) {
                        throw new ApiException(
                                RunningBroker.UNAVAILABLE, "a partition of the group is unavailable; retry");
                    }
                    return page.first().stream()
                            .mapToLong(queue ->
                                    queue.size().messages() + queue.size().lent())
                            .sum();
                });
    }

    /** Fails if a node's configuration has the group. Returns the nodes that did not respond. */
    private Future<Missing> requireNotInFiles(DeclaredGroup group, boolean allowsOverride) {
        Promise<RpcResult<GroupSource>> sources = Promise.promise();
        clusterRpc.ask(SOURCE, new GroupFilter(group.filter()), sources::complete);
        return sources.future().map(replies -> {
            List<String> places = replies.all().stream()
                    .filter(each -> each.source() != null
                            && !(allowsOverride && Configuration.RUNTIME_OVERRIDE.equals(each.source())))
                    .map(each -> each.node() + " (" + each.source() + ")")
                    .toList();
            if (!places.isEmpty()) {
                throw new ApiException(
                        CONFLICT,
                        "the group is in the configuration of " + String.join(", ", places)
                                + "; remove it there, run `covey reload`, and retry");
            }
            return Missing.ofNodes(replies.silent());
        });
    }

    /** The future stays incomplete if the reset fails, which responds by itself. */
    private Future<Void> resetOverrides(DeclaredGroup group, Reply<?> reply) {
        if (settings == null || !group.configured()) {
            return Future.succeededFuture();
        }
        Promise<Void> reset = Promise.promise();
        settings.resetSection(reply.context(), Declared.SECTION + "." + group.name(), reset::complete);
        return reset.future();
    }

    /** Removes the declaration, and counts the dead letters that it deletes. */
    private Future<?> remove(DeclaredGroup group, Contents contents, boolean force, Counts removed) {
        // Without its declaration, the group's dead letters could no longer be found if their deletion failed.
        Future<?> purged = contents.deadLetters() > 0 ? purge(group, removed) : Future.succeededFuture();
        return purged.compose(first -> groups.<DeclaredGroups.Removal>call(
                        done -> groups.port().undeclare(group.filter(), force, done)))
                .compose(removal -> switch (removal) {
                    case REMOVED -> purge(group, removed);
                    case HAS_BACKLOG -> Future.failedFuture(hasGrown());
                    case UNAVAILABLE ->
                        Future.failedFuture(new ApiException(
                                RunningBroker.UNAVAILABLE, "the group's partition is unavailable; retry"));
                });
    }

    private Future<Long> purge(DeclaredGroup group, Counts removed) {
        return DeadLetterRoutes.onLoop(groups.deadLetters(group).purge()).map(purged -> {
            removed.add(Effect.DEAD_LETTERS, purged);
            return purged;
        });
    }
}
