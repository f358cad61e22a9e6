package io.covey.connection.spi;

import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/** Receives a client's publishes from its {@code Connection}. */
public interface PublishHandler {
    /**
     * Publishes a message. {@code Connection.published} is called with the same token once every matching persistent
     * session has stored it [durable before ack]. Every publish gets that callback, including QoS 0, which counts for
     * back-pressure. Callbacks may come in any order, even from within this call.
     *
     * @param token numbers this connection's publishes from 1
     * @param packetId the Packet Identifier of a persistent session's QoS 2 PUBLISH, which the broker stores first;
     *     otherwise 0
     */
    void publish(long token, Message message, int packetId);

    /** Announces that the next publish, which has this token, is a resend: its DUP flag is set. */
    default void resending(long token, Message message) {}

    /** Like {@link #publish}, but completes once the message is stored, and publishes it after the delay. */
    void publishDelayed(long token, Message message, int packetId, int delaySeconds);

    /** Returns whether {@link #publishDenied} is available. */
    default boolean keepsDenied() {
        return false;
    }

    /**
     * Like {@link #publish}, but keeps the message as a dead letter, because the ACL denies it.
     *
     * @param delaySeconds -1 unless the message is delayed
     */
    default void publishDenied(long token, Message message, int packetId, int delaySeconds) {
        throw new UnsupportedOperationException("this handler keeps no denied messages");
    }

    /** Returns whether the broker denies the client's will too when it is due, and keeps it as a dead letter. */
    default boolean keepsDeniedWill(String topic, QoS qos, boolean retain) {
        return false;
    }

    /**
     * Releases an incoming QoS 2 Packet Identifier of a persistent session. The result goes to
     * {@code Connection.released}.
     */
    void release(int packetId);

    /** Reports the outcome of a QoS 0 publish, which no packet carries, after those of all earlier publishes. */
    default void completedAtQos0(ReasonCode reason, String detail) {}

    /** Validates the content of an authenticated client's Will Message. Returns null if it is accepted. */
    default @Nullable WillRejection validateWill(String clientId, Message will) {
        return null;
    }

    /** Reports a PUBLISH that the connection does not pass on. */
    default void notPublished(PublishOutcome outcome) {}
}
