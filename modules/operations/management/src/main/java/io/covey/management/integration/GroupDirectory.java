package io.covey.management.integration;

import io.covey.broker.Node;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.broker.declared.DeclaredGroups;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.deadletter.MessageDeadLetters;
import io.covey.management.http.ApiException;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds declared groups and their dead letters by name. Futures complete on the management event loop. */
final class GroupDirectory {

    private static final int NOT_FOUND = 404;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final Supplier<Map<String, GroupDeclaration>> configured;
    final MessageDeadLetters deadLetters;

    /** A group that is only in another node's file is known here from the last listing. */
    private List<DeclaredGroup> listed = List.of();

    GroupDirectory(Vertx vertx, RunningBroker broker, Supplier<Map<String, GroupDeclaration>> configured) {
        this.vertx = vertx;
        this.broker = broker;
        this.configured = configured;
        this.deadLetters = new MessageDeadLetters(
                broker::serving,
                millis -> ClusterTime.toInstant(millis, broker.operatorLoop().clusterMillis())
                        .toEpochMilli());
    }

    /** Returns this node's declarations by {@code $share/name/filter}. */
    Map<String, GroupDeclaration> configured() {
        return configured.get();
    }

    /** Returns the {@code $share/name/filter} of the group with this name in this node's configuration, or null. */
    @Nullable
    String configuredFilter(String name) {
        return configured().entrySet().stream()
                .filter(each -> each.getValue().name().equals(name))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    DeclaredGroups port() {
        return broker.requireServing().declaredGroups();
    }

    Future<QueryPage<DeclaredGroup>> list() {
        return this.<QueryPage<DeclaredGroup>>call(port()::list).onSuccess(page -> listed = page.first());
    }

    /** Measures one group. The future fails with an {@link ApiException} unless all partitions have responded. */
    Future<DeclaredGroup> find(String name) {
        return list().map(page -> {
            if (!page.missing().isEmpty()) {
                throw new ApiException(
                        RunningBroker.UNAVAILABLE, "partitions are unavailable: " + page.missing() + "; retry");
            }
            return page.first().stream()
                    .filter(group -> group.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new ApiException(NOT_FOUND, "no group named '" + name + "' is declared"));
        });
    }

    /** Returns the filters of the configured groups that are not stored after this time. */
    Future<List<String>> whenStored(int millisMax) {
        return call(done -> port().whenStored(millisMax, done));
    }

    /** Returns whether the last measurement, which follows each stored declaration, found a group without a history. */
    boolean lacksHistory(String filter) {
        Node node = broker.serving();
        return node != null
                && node.declaredGroups().latest().stream()
                        .anyMatch(each -> each.filter().equals(filter)
                                && each.declaration().history() == null);
    }

    /** Starts an operation whose callback runs on a shard's event loop. */
    <T> Future<T> call(Consumer<Consumer<T>> operation) {
        Promise<T> result = Promise.promise();
        try {
            operation.accept(value -> vertx.runOnContext(back -> result.complete(value)));
        } catch (ApiException notServing) {
            result.fail(notServing);
        }
        return result.future();
    }

    /** Returns the dead letters of the group with this name or filter, or null if this node knows none. */
    @Nullable
    DeadLetterQueue deadLetters(String name) {
        String filter = TopicFilters.isValidShared(name) ? name : configuredFilter(name);
        for (List<DeclaredGroup> groups : List.of(port().latest(), listed)) {
            for (DeclaredGroup group : groups) {
                filter = filter == null && group.name().equals(name) ? group.filter() : filter;
            }
        }
        return filter == null ? null : deadLetters.of(Owner.GROUPS.named(filter));
    }

    DeadLetterQueue deadLetters(DeclaredGroup group) {
        return deadLetters.of(Owner.GROUPS.named(group.filter()));
    }
}
