package io.covey.management.integration;

import io.covey.api.GroupsApi.GroupOwner;
import io.covey.api.GroupsApi.OwnerChange;
import io.covey.api.GroupsApi.OwnerPath;
import io.covey.broker.Node;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.Partitions;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Shows and changes the owners of groups, declared or not. Confined to the management event loop. */
final class GroupOwners {
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final String ROLE = "$role/";

    private final RunningBroker broker;
    private final GroupDirectory groups;
    private final UnaryOperator<String> redactUserName;

    GroupOwners(RunningBroker broker, GroupDirectory groups, UnaryOperator<String> redactUserName) {
        this.broker = broker;
        this.groups = groups;
        this.redactUserName = redactUserName;
    }

    void show(OwnerPath path, Reply<GroupOwner> reply) {
        filterOf(path.name()).compose(this::find).onComplete(reply::send, reply::fail);
    }

    void bind(OwnerChange change, Reply<GroupOwner> reply) {
        String user = change.owner().user();
        if (user.isBlank()) {
            throw new ApiException("user must not be empty");
        }
        AuditLog.setWhat(reply.context(), "gives the group " + change.name() + " to " + redactUserName.apply(user));
        filterOf(change.name())
                .compose(filter -> {
                    Namespace tenant = Namespace.containing(filter);
                    return send(
                                    filter,
                                    new AccessCommand.BindGroup(
                                            filter, tenant.owns(user) ? user : tenant.id(user), false))
                            .compose(done -> find(filter));
                })
                .onComplete(reply::send, reply::fail);
    }

    private Future<String> filterOf(String name) {
        if (broker.requireServing().state().members().formatVersion() < FormatVersion.KEPT_GROUP_OWNERS) {
            throw new ApiException(
                    CONFLICT,
                    "this needs format version " + FormatVersion.KEPT_GROUP_OWNERS + "; complete the upgrade");
        }
        String given = TopicFilters.canonical(name);
        return TopicFilters.isValidShared(given)
                ? Future.succeededFuture(given)
                : groups.find(name).map(DeclaredGroup::filter);
    }

    private Future<Result> send(String filter, AccessCommand command) {
        Node node = broker.requireServing();
        return groups.<Optional<Result>>call(done -> node.command(
                        Partitions.ofShared(filter, node.partitions()),
                        command,
                        result -> done.accept(Optional.ofNullable(result))))
                .map(result -> result.orElseThrow(
                        () -> new ApiException(RunningBroker.UNAVAILABLE, "the group's partition is not responding")));
    }

    private Future<GroupOwner> find(String filter) {
        return send(filter, new AccessCommand.FindGroupOwner(filter))
                .map(result -> view(filter, (Result.Owners) result));
    }

    private GroupOwner view(String filter, Result.Owners owners) {
        if (!owners.found()) {
            throw new ApiException(
                    NOT_FOUND,
                    "the group " + filter + " has no member or declaration, and no owner is recorded for it");
        }
        if (owners.names().isEmpty()) {
            return new GroupOwner(filter, "none", null, List.of());
        }
        String first = owners.names().getFirst();
        List<String> roles = owners.names().stream()
                .skip(1)
                .filter(each -> each.startsWith(ROLE))
                .map(each -> each.substring(ROLE.length()))
                .toList();
        if (first.isEmpty() || GroupClaim.OPERATOR.contains(first)) {
            return new GroupOwner(filter, first.isEmpty() ? "anonymous" : "operator", null, roles);
        }
        return new GroupOwner(filter, "user", redactUserName.apply(Namespace.local(first)), roles);
    }
}
