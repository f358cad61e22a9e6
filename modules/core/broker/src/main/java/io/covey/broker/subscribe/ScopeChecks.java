package io.covey.broker.subscribe;

import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.model.FormatVersion;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ReadScope;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Derives the {@link ReadScope}s of a connection's subscriptions from its permissions (ADR 0047). */
final class ScopeChecks {
    private final ShardStatus status;
    private final BiConsumer<SubscribingClient, Subscription> replace;

    /** @param replace updates the shard's copy of a subscription */
    ScopeChecks(ShardStatus status, BiConsumer<SubscribingClient, Subscription> replace) {
        this.replace = replace;
        this.status = status;
    }

    private boolean appliesTo(SubscribingClient connection) {
        return connection.permissions() != Permissions.ALL && status.hasFormat(FormatVersion.READ_SCOPES);
    }

    /** Returns the requested subscriptions with the topics that the ACL allows now. */
    List<Subscription> withScopes(SubscribingClient connection, List<Subscription> wanted) {
        if (!appliesTo(connection)) {
            return wanted;
        }
        return wanted.stream()
                .map(each -> TopicFilters.isShared(each.filter()) ? each : each.withScope(scopeOf(connection, each)))
                .toList();
    }

    private static ReadScope scopeOf(SubscribingClient connection, Subscription subscription) {
        ReadScope scope = connection.permissions().readScope(subscription.filter());
        return scope.isPartial() && connection.persistent() ? scope.withSubject(connection.subject()) : scope;
    }

    /** Adds what the ACL allows now to the stored scopes of a persistent session's subscriptions. */
    void widen(SubscribingClient connection, List<Subscription> stored) {
        if (!connection.persistent() || !appliesTo(connection)) {
            return;
        }
        List<Subscription> changed = widened(stored, each -> scopeOf(connection, each));
        if (!changed.isEmpty()) {
            changed.forEach(each -> replace.accept(connection, each));
            connection
                    .session()
                    .lane()
                    .submit(
                            new AccessCommand.WidenScopes(connection.clientId(), connection.incarnation(), changed),
                            true,
                            result -> {});
        }
    }

    /**
     * Returns those of the subscriptions whose scope changes, each with its wider scope.
     *
     * @param current returns what the ACL allows now, or null if that is unknown
     */
    static List<Subscription> widened(List<Subscription> stored, Function<Subscription, @Nullable ReadScope> current) {
        List<Subscription> changed = new ArrayList<>(0);
        for (Subscription each : stored) {
            if ((each.scope() == null || each.isPartial()) && !TopicFilters.isShared(each.filter())) {
                ReadScope now = current.apply(each);
                ReadScope wider = ReadScope.union(each.scope(), now);
                // An unchecked subscription that may read nothing has lost its topics, so it keeps them all for now.
                if (wider != null
                        && !wider.equals(each.scope())
                        && (each.scope() != null || !wider.grants().isEmpty())) {
                    changed.add(each.withScope(wider));
                }
            }
        }
        return changed;
    }
}
