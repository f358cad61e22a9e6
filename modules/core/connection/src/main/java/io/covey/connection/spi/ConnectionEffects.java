package io.covey.connection.spi;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.Connect;
import io.covey.routing.Subscription;
import java.util.List;

/**
 * The side effects that a {@code Connection} requests from the broker, other than sending packets
 * ({@link PacketOutput}) and publishing ({@link PublishHandler}). Calls are made in order and must not block. Results
 * come back as inputs of the connection, never from within the call.
 */
public interface ConnectionEffects {
    /**
     * Starts authenticating the client; the result goes to {@code Connection.authenticated}. A CONNECT with an
     * Authentication Method starts an enhanced authentication, and an unknown method is refused with 0x8C.
     *
     * @param clientId the client's own id, or the one that the broker has assigned
     */
    void authenticate(Connect connect, String clientId);

    /**
     * Forwards the client's AUTH: a response to a challenge (0x18) or a re-authentication request (0x19). The result
     * goes to {@code Connection.authenticated}. Never called while an earlier step is pending.
     */
    void continueAuthentication(Auth packet);

    /** Opens the session; the result goes to {@code Connection.opened} or {@code Connection.refused}. */
    void open(OpenRequest request);

    /**
     * Adds subscriptions, whose filters are already validated. {@code Connection.subscribed} is called once they are
     * active on all nodes [routes active before SUBACK].
     */
    void subscribe(int packetId, List<Subscription> subscriptions);

    /**
     * Returns whether a message published with RETAIN must be skipped as a duplicate. Around a SUBSCRIBE, it can arrive
     * both from the retained store and as a live publish.
     */
    boolean isDuplicateRetained(Message message);

    /** Removes subscriptions; the result goes to {@code Connection.unsubscribed}. */
    void unsubscribe(int packetId, List<String> filters);

    /**
     * Records that the client has completed this sequence of its persistent session with PUBACK, PUBCOMP or a PUBREC
     * with an error.
     */
    void acknowledged(long sequence);

    /** Like {@link #acknowledged}, with the reason of a tracked message's {@code DeliveryOutcome}. */
    void unacknowledged(long sequence, String reason);

    /** Calls {@code Connection.acknowledgementsConfirmed} once the bucket has stored all earlier acknowledgements. */
    void confirmAcknowledgements();

    /** Submits a {@code RecordFreeIds}, and calls {@code OutboundDeliveries.freeIdsRecorded} once the bucket has it. */
    void recordFreeIds(long belowSequence);

    /** Sends a {@code Command.Withhold} with these fields. The result goes to {@code OutboundDeliveries.withheld}. */
    void withhold(long checkedBelow, long[] denied, int heldMessages, long heldBytes, boolean recheck, long acl);

    /** Reports the outcome of a tracked message that no bucket has queued for this client. */
    void reportOutcome(TrackedMessage message, String reason);

    /**
     * Records the PUBREC for this sequence of a persistent session. {@code Connection.receivedRecorded} is called once
     * it is stored, in request order.
     */
    void received(long sequence);

    /**
     * Fetches dispatched messages that did not arrive, from this sequence onward. The result goes to
     * {@code Connection.dispatched}.
     */
    void fetch(long fromSequence);

    /**
     * Reserves memory for a message that is buffered for a slow consumer.
     *
     * @return false if the limit shared by all clients is reached; otherwise {@link #releaseMemory} must follow
     */
    boolean hold(Message message);

    /** Releases the memory that {@link #hold} reserved for a message. */
    void releaseMemory(Message message);

    /**
     * Reports that a message has entered the queue of a transient session that drops nothing. If the queue is full, the
     * broker pauses its publishers, and later disconnects the client.
     *
     * @param atOwnLimit whether the queue has reached a limit of its {@code QueueSettings}
     * @return whether the queue is full; {@link #queueDrained} must then follow
     */
    boolean queueGrew(boolean atOwnLimit);

    /** Reports that a full transient queue has drained to half, or that its session has ended. */
    void queueDrained();

    /** Requests a disconnect with 0x97, because a transient queue has had no memory for a message. */
    void queueOverflowed();

    /** Reports that the topics of the client's Topic Aliases have grown or shrunk. */
    default void aliased(int addedBytes) {}

    /** Requests a {@code Connection.tick} at or soon after this time, in addition to earlier requests. */
    void wakeAt(long millis);

    /**
     * Reports the disconnect. Called exactly once for a connection with an open session, unless it was taken over or
     * the node lost its lease.
     */
    void ended(DisconnectInfo end);

    /** Reports an event for metrics and logging. */
    void report(ConnectionEvent event, ReasonCode reason);

    /**
     * Counts, logs and traces a message that is dropped instead of being sent.
     *
     * @param limit see {@link DropReport#limit}
     */
    void reportDropped(DropReport.Cause cause, long limit, Message message);

    /** Reports the QoS 1 and 2 messages that a transient session loses when it ends. */
    void reportLoss(DropReport drop);

    /** Like {@link #report}, for a rejected incoming PUBLISH, with its topic and QoS. */
    default void reportRefused(ConnectionEvent event, ReasonCode reason, String topic, QoS qos) {
        report(event, reason);
    }

    /** Reports {@link ConnectionEvent#SUBSCRIPTION_REFUSED} with the rejected filter. */
    default void reportNotSubscribed(ReasonCode reason, String filter) {
        report(ConnectionEvent.SUBSCRIPTION_REFUSED, reason);
    }

    /** Sets the cause of the refusal or disconnect that is reported next. */
    default void explainRefusal(String cause) {}

    /** Reports {@link ConnectionEvent#VIOLATION} with the details of the violation. */
    default void reportViolation(ProtocolViolation violation) {
        report(ConnectionEvent.VIOLATION, violation.reason());
    }
}
