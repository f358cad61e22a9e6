package io.covey.broker.subscribe;

import io.covey.broker.delivery.Receiver;
import io.covey.broker.event.EventSource;
import io.covey.broker.memory.ClientMemory;
import io.covey.bucket.command.Result;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Delivery;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.List;

/** A connection as the sender of SUBSCRIBE and UNSUBSCRIBE. */
public interface SubscribingClient extends Receiver {
    @Override
    EventSource session();

    ClientMemory memory();

    Permissions permissions();

    /** Returns the {@code Credential.subject} of the client. */
    String subject();

    /** Returns the incarnation of the client's session. */
    long incarnation();

    void subscribed(int packetId, List<ReasonCode> reasons);

    void unsubscribed(int packetId, List<ReasonCode> reasons);

    /**
     * Returns whether a message would be sent immediately: the socket is writable and, above QoS 0, the window has
     * capacity.
     */
    boolean canSendNow(QoS qos);

    /** Sends a retained message that was read for a new subscription and is not in the session's queue. */
    void deliverRetained(Delivery delivery);

    /** Sends a live message that has waited for retained ones, or reports its loss if the connection has closed. */
    void deliverHeld(Delivery delivery);

    /** Delivers the messages that the bucket has dispatched in response to enqueued retained messages. */
    void enqueued(Result result);

    /** Returns whether the client has closed the connection, and only its remaining packets are processed. */
    boolean hasLeft();
}
