package io.covey.broker;

import io.covey.bucket.QueueObserver;
import io.covey.bucket.QuotaReason;
import io.covey.connection.ConnectionEvent;
import io.covey.protocol.ControlPacket;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * Hears each step of messages and connections at one node. Shards have one only while an operator follows something, so that all others pay for one look at a
 * field. Called on shards' loops and, for {@link QueueObserver}, on partitions' threads; must not block.
 */
public interface Tracer extends QueueObserver {
    /** Something happened to a connection, or to one of its messages. */
    void connection(ClientName client, ConnectionEvent event, ReasonCode reason, String detail);

    /** A packet other than PUBLISH and DISCONNECT came from a client whose session is open. */
    void heard(ClientName client, ControlPacket packet);

    /** A packet other than PUBLISH goes to a client. */
    void told(ClientName client, ControlPacket packet);

    /** A client's message has passed the checks, and is published from now on. */
    void received(ClientName client, Message message);

    /** A client's message has not passed the checks. */
    void refused(ClientName client, String topic, QoS qos, ConnectionEvent event, ReasonCode reason);

    /** The broker is done with a client's message: it has all confirmations, or refuses the message. The client is told so at QoS 1 and 2. */
    void done(ClientName client, Message message, ReasonCode reason);

    /** The Will of a client is published. */
    void will(String clientId, Message message);

    /** The bucket of the topic, with its backups, has stored the retained message, or refused it. */
    void retained(String publisher, Message message, @Nullable QuotaReason refused);

    /** The bucket of some matching sessions, with its backups, has stored the message, or refused it. */
    void stored(String publisher, Message message, int receivers, @Nullable QuotaReason refused);

    /** A message was dropped on its way to other shards and to members of Shared Subscriptions. */
    void dropped(String publisher, Message message, DropReason reason);

    /** A message goes to a client. */
    void sent(ClientName client, Delivery delivery, int packetId, boolean dup);

    /** A connection has dropped a message that was for its client. */
    void dropped(ClientName client, Message message, ConnectionEvent event);
}
