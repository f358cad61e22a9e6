package io.covey.broker.subscribe;

import io.covey.broker.delivery.LocalDelivery;
import io.covey.broker.delivery.Receiver;
import io.covey.broker.event.EventReports;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.BrokerEvents;
import io.covey.control.EventLoop;
import io.covey.control.RouteAnnouncer;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes the subscriptions of a shard's connections, and announces the resulting routes to all nodes. Confined to the
 * shard's event loop.
 */
public final class ShardSubscriptions {

    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardStatus status;
    private final RouteAnnouncer announcer;
    private final BrokerEvents events;
    private final LocalSubscriptions<Receiver> subscriptions;
    private final LocalDelivery local;
    private final EventReports eventReports;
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
            EventReports eventReports) {
        this.self = self;
        this.loop = loop;
        this.status = status;
        this.announcer = announcer;
        this.events = events;
        this.subscriptions = subscriptions;
        this.local = local;
        this.eventReports = eventReports;
    }

    /** Adds or replaces a subscription, and returns whether it existed. */
    boolean add(SubscribingClient connection, Subscription subscription) {
        boolean existed = subscriptions.add(connection, subscription);
        if (!connection.persistent()) { // a persistent session's bucket records the event
            eventReports.subscribed(connection.session(), subscription);
        }
        return existed;
    }

    /** Removes a subscription, and returns whether it existed. */
    boolean remove(SubscribingClient connection, String filter) {
        if (!connection.persistent()) {
            eventReports.unsubscribing(connection.session(), subscription(connection, filter));
        }
        return subscriptions.remove(connection, filter);
    }

    /** Removes the subscriptions of a closed connection, without client events. */
    void removeAll(Receiver connection) {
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
