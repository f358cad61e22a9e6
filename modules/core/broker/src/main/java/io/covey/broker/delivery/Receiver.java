package io.covey.broker.delivery;

import io.covey.broker.registry.SessionHandle;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.routing.Subscriber;
import org.jspecify.annotations.Nullable;

/** A connection as the target of messages that are not in its session's queue. */
public interface Receiver extends Subscriber {
    SessionHandle session();

    /** Returns whether the client's socket is writable. */
    boolean canSendNow();

    /**
     * Returns whether an earlier connection of the session may already have sent this message. While a session moves to
     * this shard, a QoS 0 message may reach both shards, and the client must not receive it twice [MQTT-4.3.1-1].
     */
    boolean mayHaveHad(Message message);

    /** Returns whether the client has read this retained will, or a newer value, when it subscribed. */
    boolean hasReadPast(Message will, long version);

    /** Sends a message that is not in the session's queue. */
    void deliver(Delivery delivery, long nowMillis);

    /** Returns the sender of messages, for Shared Subscriptions, or null unless the connection is open. */
    @Nullable
    OutboundDeliveries deliveries();
}
