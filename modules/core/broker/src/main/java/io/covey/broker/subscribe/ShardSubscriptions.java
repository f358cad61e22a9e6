package io.covey.broker.subscribe;

import io.covey.broker.delivery.LocalDelivery;
import io.covey.broker.delivery.Receiver;
import io.covey.broker.event.EventReports;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.ShardTenants;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.SessionKind;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.control.EventLoop;
import io.covey.control.RouteAnnouncer;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes the subscriptions of a shard's connections, and announces the resulting routes to all nodes. Confined to the
 * shard's event loop.
 */
public final class ShardSubscriptions {

    /** What a membership takes on its shard in addition to the subscription: its feed, queues and timers. */
    private static final int MEMBERSHIP_BYTES = 1_200;

    /** A new subscription has a route, its part of the request, and a copy in its bucket. */
    private static final int PEAK_FACTOR = 3;

    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardStatus status;
    final ScopeChecks scopes;
    private final RouteAnnouncer announcer;
    private final BrokerEvents events;
    private final LocalSubscriptions<Receiver> subscriptions;
    private final LocalDelivery local;
    private final EventReports eventReports;
    private final ShardTenants tenants;
    private final Predicate<String> isDeclaredGroup;
    private final long transientBytesMax;
    private List<Runnable> awaitingRoutes = new ArrayList<>();
    private boolean announcing;

    public ShardSubscriptions(
            ShardAddress self,
            EventLoop loop,
            ShardStatus status,
            RouteAnnouncer announcer,
            BrokerEvents events,
            LocalSubscriptions<Receiver> subscriptions,
            LocalDelivery local,
            EventReports eventReports,
            ShardTenants tenants,
            Predicate<String> isDeclaredGroup,
            long transientBytesMax) {
        this.self = self;
        this.loop = loop;
        this.status = status;
        this.scopes = new ScopeChecks(status, this::replaceScope);
        this.announcer = announcer;
        this.events = events;
        this.subscriptions = subscriptions;
        this.local = local;
        this.eventReports = eventReports;
        this.tenants = tenants;
        this.isDeclaredGroup = isDeclaredGroup;
        this.transientBytesMax = transientBytesMax;
    }

    /**
     * Returns the subscriptions that are within the tenant's quota and, for a transient session, fit into the shard's
     * memory. Logs the others. A persistent session's bucket has its own limit [bounded resources].
     */
    List<Subscription> withinLimit(SubscribingClient connection, List<Subscription> wanted) {
        LocalTenant tenant = tenants.of(connection.clientId());
        if (tenant == null && connection.persistent()) {
            return wanted;
        }
        List<Subscription> fitting = new ArrayList<>(wanted.size());
        long own = subscriptions.transientBytes(connection);
        long others = subscriptions.transientBytes() - own;
        for (Subscription each : wanted) {
            long added =
                    subscription(connection, each.filter()) == null ? LocalSubscriptions.bytesOf(each.filter()) : 0;
            boolean hasMemory = connection.persistent() || fits(connection, own + added, others);
            if (added == 0 || (hasMemory && (tenant == null || tenant.trySubscribe()))) {
                own += added;
                fitting.add(each);
            } else {
                reportRejected(connection, each);
            }
        }
        return fitting;
    }

    /** Estimates the most heap that the new ones of these subscriptions take until their SUBACK. */
    long peakBytes(SubscribingClient connection, List<Subscription> wanted) {
        long bytes = 0;
        for (Subscription each : wanted) {
            bytes += subscription(connection, each.filter()) == null
                    ? PEAK_FACTOR * (heapBytes(each.filter()) + each.scopeBytes())
                    : 0;
        }
        return bytes;
    }

    private static long heapBytes(String filter) {
        return LocalSubscriptions.bytesOf(filter) + (TopicFilters.isShared(filter) ? MEMBERSHIP_BYTES : 0);
    }

    /** Returns whether a persistent session records how far its retained messages are queued. Only a client's does. */
    boolean keepsCursors(SubscribingClient connection) {
        return connection.persistent() && keepsCursors(connection.clientId());
    }

    /** Returns whether the persistent session with this client id can continue an interrupted retained search. */
    public static boolean keepsCursors(String clientId) {
        return SessionKind.of(clientId) == SessionKind.CLIENT;
    }

    void reportRejected(SubscribingClient connection, Subscription subscription) {
        events.rejected(
                connection.session().name(),
                ConnectionEvent.SUBSCRIPTION_REFUSED,
                ReasonCode.QUOTA_EXCEEDED,
                subscription.filter());
    }

    private boolean fits(SubscribingClient connection, long sessionBytes, long otherBytes) {
        return (sessionBytes <= MemoryShare.SESSION_SUBSCRIPTION_BYTES
                        || sessionBytes + otherBytes <= transientBytesMax)
                && connection.memory().admitsSubscriptions(sessionBytes);
    }

    /** Adds or replaces a subscription, and returns whether it existed. */
    boolean add(SubscribingClient connection, Subscription subscription) {
        long scopeBytes = subscription.scopeBytes() - scopeBytes(connection, subscription.filter());
        boolean existed = subscriptions.add(connection, subscription);
        connection.memory().addSubscriptions(scopeBytes + (existed ? 0 : heapBytes(subscription.filter())));
        if (subscription.qos() == QoS.AT_MOST_ONCE && isDeclaredGroup.test(subscription.filter())) {
            events.joinedAtQos0(connection.clientId(), subscription.filter());
        }
        if (!connection.persistent()) { // a persistent session's bucket records the event
            eventReports.subscribed(connection.session(), subscription);
            LocalTenant tenant = existed ? null : tenants.of(connection.clientId());
            if (tenant != null) {
                tenant.subscribedTransient();
            }
        }
        return existed;
    }

    private void replaceScope(SubscribingClient connection, Subscription changed) {
        Subscription present = subscription(connection, changed.filter());
        if (present != null) {
            add(connection, present.withScope(changed.scope()));
        }
    }

    private long scopeBytes(Receiver connection, String filter) {
        Subscription present = subscription(connection, filter);
        return present == null ? 0 : present.scopeBytes();
    }

    /** Removes a subscription, and returns whether it existed. */
    boolean remove(SubscribingClient connection, String filter) {
        if (!connection.persistent()) {
            eventReports.unsubscribing(connection.session(), subscription(connection, filter));
        }
        long scopeBytes = scopeBytes(connection, filter);
        boolean existed = subscriptions.remove(connection, filter);
        connection.memory().addSubscriptions(existed ? -heapBytes(filter) - scopeBytes : 0);
        LocalTenant tenant = existed ? tenants.of(connection.clientId()) : null;
        if (tenant != null) {
            tenant.unsubscribed(1, connection.persistent());
        }
        return existed;
    }

    /** Removes the subscriptions of a closed connection, without client events. */
    void removeAll(Receiver connection) {
        LocalTenant tenant = connection.persistent() ? null : tenants.of(connection.clientId());
        if (tenant != null) {
            tenant.unsubscribed(subscriptions(connection).size(), false);
        }
        local.remove(connection);
    }

    @Nullable
    Subscription subscription(Receiver connection, String filter) {
        return subscriptions.subscription(connection, filter);
    }

    List<Subscription> subscriptions(Receiver connection) {
        return subscriptions.subscriptions(connection);
    }

    /**
     * Announces the routes of this shard's subscriptions, if they have changed.
     *
     * @param live runs once all nodes know them
     */
    void announceRoutes(@Nullable Runnable live) {
        if (live != null) {
            awaitingRoutes.add(live);
        }
        if (!announcing) {
            announcing = true;
            loop.atEndOfTurn(this::announceRoutes);
        }
    }

    private void announceRoutes() {
        announcing = false;
        if (status.isOver()) {
            return;
        }
        events.subscriptions(subscriptions.transients(), subscriptions.sharedTransients());
        List<ShardRoute> changes = subscriptions.takeRouteChanges();
        if (awaitingRoutes.isEmpty()) {
            if (!changes.isEmpty()) {
                announcer.shardRoutes(self, subscriptions.version(), changes, null);
            }
            return;
        }
        List<Runnable> waiting = awaitingRoutes;
        awaitingRoutes = new ArrayList<>();
        announcer.shardRoutes(self, subscriptions.version(), changes, () -> {
            if (status.mayServe()) {
                waiting.forEach(Runnable::run);
            }
        });
    }
}
