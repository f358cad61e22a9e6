package io.covey.broker.delivery;

import io.covey.bucket.command.DeduplicationId;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.LocalSubscriptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the publishes that bypass the buckets to this shard's matching connections. Confined to the shard's event
 * loop.
 */
public final class LocalDelivery {

    private final LocalSubscriptions<Receiver> subscriptions;
    private final PublishDeduplicator recent;
    private final LocalSink local = new LocalSink();
    private boolean delivering;
    private @Nullable DeduplicationId deliveringOrigin;
    private String deliveringPublisher = "";
    private final List<Receiver> goneWhileDelivering = new ArrayList<>();

    /** Delivers one message to the connections whose subscriptions match. */
    private static final class LocalSink implements LocalSubscriptions.Sink<Receiver> {
        private @Nullable Message message;
        /** The last delivery of the message, reused because most subscribers receive an identical one. */
        private @Nullable Delivery last;
        /** Whether the message is the broker's own. Slow consumers do not receive those. */
        private boolean own;

        private long willVersion;
        private long nowMillis;
        private int receivers;

        @Override
        public void deliver(Receiver session, QoS qos, boolean retainAsPublished, int[] subscriptionIds) {
            receivers++;
            Message delivered = message;
            if (delivered != null
                    && (!own || session.canSendNow())
                    && (willVersion == 0 || !session.hasReadPast(delivered, willVersion))
                    && !(qos == QoS.AT_MOST_ONCE && session.mayHaveHad(delivered))) {
                // [MQTT311-3.3.1-9]
                boolean retain = delivered.retain() && retainAsPublished; // [MQTT-3.3.1-12] [MQTT-3.3.1-13]
                session.deliver(delivery(delivered, qos, retain, subscriptionIds), nowMillis);
            }
        }

        private Delivery delivery(Message delivered, QoS qos, boolean retain, int[] subscriptionIds) {
            Delivery same = last;
            if (same == null
                    || same.message() != delivered
                    || same.qos() != qos
                    || same.retain() != retain
                    || same.subscriptionIds() != subscriptionIds) {
                same = new Delivery(delivered, qos, retain, subscriptionIds);
                last = same;
            }
            return same;
        }
    }

    public LocalDelivery(LocalSubscriptions<Receiver> subscriptions, PublishDeduplicator recent) {
        this.subscriptions = subscriptions;
        this.recent = recent;
    }

    /**
     * Delivers a publish to this shard's transient sessions, and at QoS 0 also to persistent ones.
     *
     * @param origin the deduplication number [exactly once], or null
     * @param willVersion the version with which a retained will was stored, or 0
     * @return the number of matching connections
     */
    public int deliver(
            Message message, String publisher, @Nullable DeduplicationId origin, long willVersion, long nowMillis) {
        if (origin != null && recent.isDuplicate(origin)) {
            return 0;
        }
        local.message = message;
        local.willVersion = willVersion;
        local.nowMillis = nowMillis;
        local.receivers = 0;
        delivering = true;
        deliveringOrigin = origin;
        deliveringPublisher = publisher;
        subscriptions.match(message.topic(), message.qos(), publisher, !local.own, local);
        delivering = false;
        deliveringOrigin = null;
        local.message = null;
        local.last = null;
        if (!goneWhileDelivering.isEmpty()) {
            goneWhileDelivering.forEach(subscriptions::removeAll);
            goneWhileDelivering.clear();
        }
        return local.receivers;
    }

    /** Records that a source resends nothing below the floor of this id. */
    public void advanceWatermark(DeduplicationId watermark) {
        recent.isDuplicate(watermark);
    }

    /** Returns the origin of the publish that is being delivered to this shard's connections, or null. */
    public @Nullable DeduplicationId deliveringOrigin() {
        return deliveringOrigin;
    }

    /** Returns the publisher's client id of the publish that is being delivered, or the empty string. */
    public String deliveringPublisher() {
        return delivering ? deliveringPublisher : "";
    }

    /** Delivers one of the broker's own messages to this shard's connections. */
    void deliverOwn(Message message, long nowMillis) {
        local.own = true;
        deliver(message, "", null, 0, nowMillis);
        local.own = false;
    }

    /**
     * Removes a connection's subscriptions. During a delivery, the removal is deferred until the delivery is complete.
     */
    public void remove(Receiver connection) {
        if (delivering) {
            goneWhileDelivering.add(connection);
        } else {
            subscriptions.removeAll(connection);
        }
    }
}
