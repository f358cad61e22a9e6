package io.covey.broker.shared;

import io.covey.broker.delivery.Receiver;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.routing.SharedRoute;
import org.jspecify.annotations.Nullable;

/**
 * A shard's only access to the groups of format version 8. Those send QoS 1 and 2 messages to transient members
 * directly or as offers, instead of lending them. Confined to the shard's event loop.
 */
public interface LegacyGroups {
    /** Returns a full channel if the channels to all of a group's members are full, otherwise null. */
    @Nullable
    BackPressureSource blocked(SharedRoute route);

    /** Sends or queues a QoS 1 or 2 message. Returns false if the member has no capacity. */
    boolean deliver(SharedFanOut.Forwarded message, OutboundDeliveries member, Delivery delivery);

    /** Returns whether messages have recently waited too long for a member. */
    boolean isSlow(OutboundDeliveries member);

    /** Passes the messages that wait for this member to others if they wait too long. */
    void watch(Receiver member);

    /** Passes a message to the bucket of its group, which has gained a persistent member. */
    void returnToBucket(SharedRoute route, Message message);

    /** Forwards a bucket's offer to its connection, on this or another shard. */
    void lend(int partition, OutboxEntry entry, OutboxEffect.OfferToConnection offer, Runnable received);

    /** Delivers an offer that another shard has forwarded. */
    void lent(String filter, ShardMessage.Publishes.SharedOffer offer, Message message);

    /** Queues the outcomes of offers now, so that the caller's next command cannot overtake them. */
    void flush();

    /** Reports to a group how many of its messages a persistent session has completed. */
    void reportProgress(SessionHandle member, Result.ShareProgress share);
}
