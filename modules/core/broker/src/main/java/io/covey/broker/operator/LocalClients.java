package io.covey.broker.operator;

import io.covey.broker.delivery.Receiver;
import io.covey.broker.publish.RouteCache;
import io.covey.broker.query.QueryPage;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.query.Ranking;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.Permissions;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.control.EventLoop;
import io.covey.protocol.Identity;
import io.covey.protocol.ReasonCode;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs an operator's queries and changes on the connections of one shard. Confined to the shard's event loop. */
public final class LocalClients {

    private static final int VISIT_STEPS = 32;

    private final EventLoop loop;
    private final ShardStatus status;
    private final ConnectionRegistry<? extends ManagedClient.Session> registry;
    private final LocalSubscriptions<Receiver> subscriptions;
    private final RouteCache routes;

    public LocalClients(
            EventLoop loop,
            ShardStatus status,
            ConnectionRegistry<? extends ManagedClient.Session> registry,
            LocalSubscriptions<Receiver> subscriptions,
            RouteCache routes) {
        this.loop = loop;
        this.status = status;
        this.registry = registry;
        this.subscriptions = subscriptions;
        this.routes = routes;
    }

    /** Reports at most {@code max} subscriptions of this shard's transient sessions that match a topic. */
    public void transientReceivers(String topic, int max, Consumer<List<Result.MatchingSubscription>> answer) {
        List<Result.MatchingSubscription> found = new ArrayList<>();
        if (!hasTransientSubscriptions()) {
            answer.accept(found);
            return;
        }
        subscriptions.findTransient(topic, (connection, subscription) -> {
            if (found.size() < max) {
                found.add(new Result.MatchingSubscription(
                        connection.clientId(),
                        true,
                        subscription.filter(),
                        subscription.qos().value()));
            }
        });
        answer.accept(found);
    }

    private boolean hasTransientSubscriptions() {
        return subscriptions.transients() + subscriptions.sharedTransients() > 0;
    }

    /** Reports the subscription counts of those clients that have a transient session on this shard. */
    public void countSubscriptions(List<String> clientIds, Consumer<Map<String, Integer>> answer) {
        Map<String, Integer> counts = new HashMap<>();
        for (String clientId : clientIds) {
            ManagedClient.Session connection = registry.current(clientId);
            if (connection != null && !connection.persistent()) {
                counts.put(
                        clientId,
                        subscriptions.subscriptions(connection.receiver()).size());
            }
        }
        answer.accept(counts);
    }

    /** Returns the message counts of a client if it is connected to this shard. */
    public Optional<ManagedClient.MessageCounts> messageCounts(String clientId) {
        ManagedClient.Session connection = registry.current(clientId);
        return connection != null && connection.isOpen()
                ? Optional.of(connection.managed().messageCounts())
                : Optional.empty();
    }

    /** Reports this shard's diagnostics for a client and a topic. */
    public void diagnose(String clientId, String topic, Consumer<TopicDiagnostics> answer) {
        ManagedClient.Session connection = registry.current(clientId);
        Permissions permissions =
                connection == null ? null : connection.managed().permissions();
        answer.accept(new TopicDiagnostics(
                permissions != null,
                connection == null ? Identity.NONE : connection.name().identity(),
                permissions == null ? null : permissions.whyNotPublish(topic),
                permissions == null ? null : permissions.whyNotSubscribe(topic),
                permissions == null ? null : permissions.whyNotReceive(topic),
                connection == null ? 0 : connection.managed().messageCounts().sent(),
                routes.hasPublished(topic),
                Set.copyOf(routes.publishedAlike(topic))));
    }

    /**
     * Changes a subscription of a client on this shard. Reports null immediately if the client is not connected here,
     * and nothing if it disconnects meanwhile.
     */
    public void subscription(String clientId, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        ManagedClient.Session connection = status.mayServe() ? registry.current(clientId) : null;
        if (connection == null || !connection.isOpen()) {
            done.accept(null);
        } else {
            connection.managed().change(change, reason -> done.accept(reason));
        }
    }

    /** Disconnects a client at an operator's request. */
    public void disconnectClient(String clientId) {
        ManagedClient.Session connection = registry.current(clientId);
        if (connection != null && status.mayServe()) {
            connection.shutDown(ReasonCode.ADMINISTRATIVE_ACTION);
        }
    }

    /** Disconnects a client whose session an operator is deleting. */
    public void disconnectForDeletion(String clientId) {
        ManagedClient.Session connection = registry.current(clientId);
        if (connection != null && status.mayServe()) {
            connection.closeForDeletion();
        }
    }

    /** Closes the connections whose credential or certificate has been revoked. */
    public void disconnectRevoked() {
        new RevocationScan(loop, status, registry.all().iterator()).run();
    }

    /** Receives a connected client on its event loop. */
    public interface Visitor {
        void visit(String clientId, Credential credential, List<Subscription> subscriptions);
    }

    /** Visits the connected clients in slices. A visit may take tens of microseconds. */
    public void visit(Visitor visitor, Runnable done) {
        new ConnectionScan(
                        loop,
                        registry,
                        connection -> {
                            List<Subscription> own = subscriptions.subscriptions(connection.receiver());
                            if (connection.isOpen()) {
                                visitor.visit(connection.clientId(), connection.credential(), own);
                            }
                            return VISIT_STEPS + own.size();
                        },
                        done)
                .run();
    }

    /** Closes the connections that {@code choice} selects with 0x9C, and reports their number. Thread-safe. */
    void shed(UnaryOperator<Stream<? extends ManagedClient.Session>> choice, IntConsumer done) {
        loop.submit(() -> {
            List<? extends ManagedClient.Session> chosen = status.mayServe()
                    ? choice.apply(registry.stream()
                                    .filter(each -> each.managed().isMovable()))
                            .toList()
                    : List.of();
            chosen.forEach(connection -> connection.shutDown(ReasonCode.USE_ANOTHER_SERVER));
            done.accept(chosen.size());
        });
    }

    /** Lists the first subscriptions of transient sessions. Thread-safe. */
    void rankTransient(
            RankedQuery.Subscriptions query, int max, Consumer<QueryPage<Result.MatchingSubscription>> done) {
        loop.submit(() -> {
            Ranking<Result.MatchingSubscription> found = new Ranking<>(query.order(), max);
            Runnable report = () -> done.accept(new QueryPage<>(found.first(), found.total(), null, List.of()));
            if (hasTransientSubscriptions()) {
                new ConnectionScan(loop, registry, connection -> 1 + addTransient(query, connection, found), report)
                        .run();
            } else {
                report.run();
            }
        });
    }

    /** Adds the selected subscriptions of a transient session, and returns how many it has examined. */
    private int addTransient(
            RankedQuery.Subscriptions query,
            ManagedClient.Session connection,
            Ranking<Result.MatchingSubscription> found) {
        List<Subscription> all =
                connection.persistent() ? List.of() : subscriptions.subscriptions(connection.receiver());
        for (Subscription each : all) {
            if (query.includes(connection.clientId(), each.filter())) {
                found.add(new Result.MatchingSubscription(
                        connection.clientId(), true, each.filter(), each.qos().value()));
            }
        }
        return all.size();
    }
}
