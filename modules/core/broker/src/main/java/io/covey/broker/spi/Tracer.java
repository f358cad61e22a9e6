package io.covey.broker.spi;

import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import org.jspecify.annotations.Nullable;

/**
 * Receives each step of the messages and connections on one node. Shards have a tracer only while a trace is running,
 * so otherwise the cost is one null check. Called on the shards' event loops and, for {@link QueueObserver}, on
 * partition threads; must not block.
 */
public interface Tracer extends QueueObserver, SinkTracer {
    /** Reports an event of a connection or of one of its messages. */
    void connection(ClientName client, ConnectionEvent event, ReasonCode reason, String detail);

    /** Reports a packet other than PUBLISH and DISCONNECT from a client whose session is open. */
    void packetReceived(ClientName client, ControlPacket packet);

    /** Reports a packet other than PUBLISH that is sent to a client. */
    void packetSent(ClientName client, ControlPacket packet);

    /** Reports that a client's message has passed validation and is being published. */
    void received(ClientName client, Message message);

    /** Reports that a client's message has failed validation. */
    void refused(ClientName client, String topic, QoS qos, ConnectionEvent event, ReasonCode reason);

    /**
     * Reports that a client's message is fully confirmed or rejected. At QoS 1 and 2 the client receives this result.
     */
    void done(ClientName client, Message message, ReasonCode reason);

    /** Reports a message whose content has failed a validation, which rejects it only if it is enforced. */
    void invalid(String publisher, String address, Message message, String detail, boolean enforced);

    /** Reports a message that the broker publishes by itself, on behalf of a client. */
    void published(MessageSource source, String clientId, Message message);

    /** Reports that the topic's bucket and its backups have stored or rejected the retained message. */
    void retained(String publisher, Message message, @Nullable QuotaReason refused);

    /** Reports that a bucket with matching sessions and its backups have stored or rejected the message. */
    void stored(String publisher, Message message, int receivers, @Nullable QuotaReason refused);

    /** Reports a message that was dropped before it reached a queue or a connection. */
    void dropped(String publisher, Message message, DropReason reason);

    /** Reports a message that goes to its subscribers, but will never be retained. */
    void notRetained(String publisher, Message message, DropReason reason);

    /** Reports a message that is sent to a client. */
    void sent(ClientName client, Delivery delivery, int packetId, boolean dup);

    /** Reports a message that a connection dropped instead of sending it. */
    void dropped(ClientName client, Message message, DropReason reason);
}
