package io.covey.connection;

import io.covey.bucket.Drop;
import io.covey.protocol.Auth;
import io.covey.protocol.Connect;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.routing.Subscription;
import java.util.List;

/**
 * What a {@link Connection} wants done, besides sending packets ({@link PacketOutput}) and publishing ({@link PublishHandler}). The calls of one
 * input come in order and return at once. Answers come back as inputs of the connection, never from inside the call.
 */
public interface ConnectionEffects {
    /**
     * Asks whether the client may connect; answered by {@link Connection#authenticated}. A CONNECT with an Authentication Method begins an
     * exchange, in which a method that is not known is answered by 0x8C.
     *
     * @param clientId the client's own, or the one that the broker has assigned
     */
    void authenticate(Connect connect, String clientId);

    /**
     * Hands on the client's next AUTH, its answer to a challenge (0x18) or the beginning of another authentication of the connection (0x19);
     * answered by {@link Connection#authenticated}. Never while an earlier question is unanswered.
     */
    void authenticateFurther(Auth packet);

    /** Asks for the session; answered by {@link Connection#opened} or {@link Connection#refused}. */
    void open(OpenRequest request);

    /** Subscribes; answered by {@link Connection#subscribed} once the subscriptions are live everywhere [SUBACK means live]. Filters are valid. */
    void subscribe(int packetId, List<Subscription> subscriptions);

    /**
     * Asks whether a message that was published as a retained one is not to be sent now: a read of retained messages and the way of normal ones may
     * both bring it at the time of a SUBSCRIBE.
     */
    boolean isSurplus(Message message);

    /** Unsubscribes; answered by {@link Connection#unsubscribed}. */
    void unsubscribe(int packetId, List<String> filters);

    /** The client is done with this sequence of its persistent session: PUBACK, PUBCOMP or a PUBREC that refuses. */
    void acknowledged(long sequence);

    /** PUBREC came for this sequence of a persistent session; answered by {@link Connection#receivedRecorded}, in the order asked. */
    void received(long sequence);

    /** Sequences from this one on were handed but did not arrive; answered by {@link Connection#handed}. */
    void fetch(long fromSequence);

    /**
     * A message of QoS 0 is to wait until the client reads on.
     *
     * @return false where what waits so for all clients together leaves no room; otherwise {@link #letGo} follows
     */
    boolean hold(Message message);

    /** The message does not wait any more. */
    void letGo(Message message);

    /** Asks for a {@link Connection#tick} at this time or soon after, in addition to those already asked for. */
    void wakeAt(long millis);

    /** The connection is over; called exactly once for a connection that was opened, unless it was taken over or the node lost its lease. */
    void ended(EndOfConnection end);

    /** Something that metrics or the log want to know. */
    void report(ConnectionEvent event, ReasonCode reason);

    /** A message for the client was dropped: {@link #report}, with the message. */
    default void reportDropped(ConnectionEvent event, ReasonCode reason, Message message) {
        report(event, reason);
    }

    /** Reports for the log that messages which were published at QoS 1 or 2 will not reach the client. */
    void reportLoss(Drop drop);

    /** A message of the client was refused: {@link #report}, with what it was. */
    default void reportRefused(ConnectionEvent event, ReasonCode reason, String topic, QoS qos) {
        report(event, reason);
    }

    /** A SUBSCRIBE has got a filter that the client does not get: {@link ConnectionEvent#SUBSCRIPTION_REFUSED}, with the filter. */
    default void reportNotSubscribed(ReasonCode reason, String filter) {
        report(ConnectionEvent.SUBSCRIPTION_REFUSED, reason);
    }

    /** The client did what the specification forbids: {@link ConnectionEvent#VIOLATION}, with what it was. */
    default void reportViolation(ProtocolViolation violation) {
        report(ConnectionEvent.VIOLATION, violation.reason());
    }
}
