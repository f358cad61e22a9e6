package io.covey.broker.delivery;

import io.covey.broker.registry.SessionHandle;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import java.util.List;

/** A connection as the target of messages that are not in its session's queue. */
public interface Receiver extends SessionHandle {
    /** Returns whether the client's socket is writable. */
    boolean canSendNow();

    /**
     * Returns whether an earlier connection of the session may already have sent this message. While a session moves to
     * this shard, a QoS 0 message may reach both shards, and the client must not receive it twice [MQTT-4.3.1-1].
     */
    boolean mayHaveHad(Message message);

    /** Sends a message that is not in the session's queue. */
    void deliver(Delivery delivery, long nowMillis);

    /**
     * Sends a Shared Subscription message that is not in the session's queue. Returns false if there is no capacity.
     */
    boolean deliverShared(SharedDeliveryCallback receipt, Delivery delivery, long nowMillis);

    /** Sends a message that a group's bucket has lent. Returns false if the connection has closed. */
    boolean deliverOffered(SharedDeliveryCallback receipt, Delivery delivery, long nowMillis);

    boolean acceptsShared(Message message);

    boolean isSlowMember(long nowMillis);

    boolean hasWaitingShared();

    List<SharedDeliveryCallback> takeDelayedShared(long nowMillis);

    /** Returns whether a Shared Subscription message would be sent immediately. */
    boolean canSendSharedNow();
}
