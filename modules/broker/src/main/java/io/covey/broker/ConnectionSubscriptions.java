package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.Result;
import io.covey.protocol.Message;
import io.covey.protocol.ReasonCode;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Carries out the SUBSCRIBEs and UNSUBSCRIBEs of one connection, which bounds how many are under way. Owned by the shard's loop. */
final class ConnectionSubscriptions {
    private final ShardConnection connection;
    private final Shard shard;
    private final PublishPipeline pipeline;
    private final List<SubscribeFlow> flows = new ArrayList<>(0);

    /** Null while no SUBSCRIBE is under way. */
    private @Nullable StaleRetainedFilter newer;

    /** Null while no SUBSCRIBE is under way, and none was a while ago. */
    private @Nullable RetainedDeduplicator copies;

    ConnectionSubscriptions(ShardConnection connection, Shard shard, PublishPipeline pipeline) {
        this.connection = connection;
        this.shard = shard;
        this.pipeline = pipeline;
    }

    /** Adds the subscriptions that the session has from earlier connections. */
    void present(List<Subscription> subscriptions) {
        if (!subscriptions.isEmpty()) {
            for (Subscription subscription : subscriptions) {
                shard.subscriptions.add(connection, subscription);
            }
            shard.announceRoutes(pipeline.holdBack(OrderingBarrier.MOVED_MILLIS_MAX));
        }
    }

    void subscribe(int packetId, List<Subscription> wanted) {
        pipeline.request(() -> begin(packetId, wanted));
    }

    private void begin(int packetId, List<Subscription> wanted) {
        SubscribeFlow flow = new SubscribeFlow(shard, connection, pipeline, packetId, wanted);
        if (connection.isOpen()) {
            flows.add(flow);
        }
        flow.start();
    }

    /** A SUBSCRIBE is complete, its retained messages included. */
    void done(SubscribeFlow flow) {
        flows.remove(flow);
        newer = flows.isEmpty() ? null : newer;
        if (flows.isEmpty() && copies != null) {
            copies.settled();
            copies = copies.isEmpty() ? null : copies;
        }
    }

    void unsubscribe(int packetId, List<String> filters) {
        pipeline.request(() -> beginWithout(packetId, filters));
    }

    private void beginWithout(int packetId, List<String> filters) { // [MQTT-3.10.4-2..3]
        filters.forEach(connection.memberships()::leave);
        if (connection.persistent()) {
            Command unsubscribe = new Command.Unsubscribe(connection.clientId(), connection.epoch(), filters);
            Runnable inForce = pipeline.holdBack(OrderingBarrier.BUCKETS_MILLIS_MAX);
            connection.lane().submit(unsubscribe, true, result -> {
                if (result instanceof Result.SubscriptionsChanged changed) {
                    filters.forEach(filter -> shard.subscriptions.remove(connection, filter));
                    unsubscribed(packetId, changed.existed());
                } else {
                    connection.superseded();
                }
                inForce.run();
            });
            return;
        }
        List<Boolean> existed = new ArrayList<>(filters.size());
        filters.forEach(filter -> existed.add(shard.subscriptions.remove(connection, filter)));
        shard.loop.atEndOfTurn(() -> unsubscribed(packetId, existed));
    }

    /** Removes subscriptions that could not be completed. */
    void withdraw(List<String> filters) {
        filters.forEach(filter -> {
            connection.memberships().leave(filter);
            shard.subscriptions.remove(connection, filter);
        });
        shard.announceRoutes(null);
        if (connection.persistent()) {
            Command unsubscribe = new Command.Unsubscribe(connection.clientId(), connection.epoch(), filters);
            connection.lane().submit(unsubscribe, true, result -> {});
        }
    }

    private void unsubscribed(int packetId, List<Boolean> existed) {
        shard.announceRoutes(null);
        if (connection.isOpen()) {
            List<ReasonCode> reasons = new ArrayList<>(existed.size());
            for (boolean was : existed) {
                reasons.add(was ? ReasonCode.SUCCESS : ReasonCode.NO_SUBSCRIPTION_EXISTED); // [MQTT-3.11.3-2]
            }
            connection.unsubscribed(packetId, reasons);
        }
    }

    /** The connection is about to get a message that was published, not one that was read for a SUBSCRIBE. */
    void delivered(Message message) {
        // A retained message that this connection will hardly send must not keep an older value from being sent.
        if (!flows.isEmpty() && message.retain() && !copies().isDone(message)) {
            copies().arrived(message);
            sent(message);
        }
    }

    /** The connection sends a retained message: older values of its topic are not sent after it. */
    void sent(Message message) {
        newer = newer == null ? new StaleRetainedFilter() : newer;
        newer.add(message, flows);
    }

    private RetainedDeduplicator copies() {
        RetainedDeduplicator present = copies == null ? new RetainedDeduplicator(connection, shard) : copies;
        copies = present;
        return present;
    }

    /** Counts the retained messages that came as publishes. Compared by those who want to know what came since. */
    long arrivals() {
        return copies == null ? 0 : copies.arrivals();
    }

    /**
     * Whether to send a retained message that was read: the subscription must still exist, and the client must not have got this message or a newer one
     * of the topic meanwhile.
     *
     * @param since the {@link #arrivals} when the SUBSCRIBE began
     */
    boolean wantsRetained(Message message, Subscription subscription, long since) {
        return (newer == null || !newer.isOutdated(message))
                && shard.subscriptions.subscription(connection, subscription.filter()) != null
                && copies().wants(message, subscription, since);
    }

    /** Notes retained messages that a new subscription does not want, because of its Retain Handling. */
    void passOver(List<Message> messages, Subscription subscription) {
        if (connection.isOpen()) {
            messages.forEach(message -> copies().passOver(message, subscription));
        }
    }

    /** Whether the client has got this retained message already, so that it must not be sent again. */
    boolean isSurplus(Message message) {
        return copies != null && copies.isSurplus(message);
    }

    /** The client may take more: sends further retained messages. */
    void takesMore() {
        if (!flows.isEmpty()) {
            List.copyOf(flows).forEach(SubscribeFlow::deliverDirectly);
        }
    }

    /** Tells how many messages wait in the session's queue, so that retained ones go there when it has room. */
    void queued(int waiting) {
        if (!flows.isEmpty()) {
            List.copyOf(flows).forEach(flow -> flow.queued(waiting));
        }
    }

    /** The connection is over. */
    void close() {
        flows.clear();
        newer = null;
        if (copies != null) {
            copies.close();
            copies = null;
        }
    }
}
