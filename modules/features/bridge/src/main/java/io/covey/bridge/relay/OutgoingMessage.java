package io.covey.bridge.relay;

import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One outgoing message, from the bridge's session to the remote broker. Owned by the event loop. */
final class OutgoingMessage {
    /** The message as this cluster delivered it. */
    final Delivery original;

    /** The position among the messages of one connection. */
    final long number;

    /** Whether the message comes from retained-message reconciliation instead of the session's queue. */
    final boolean repair;

    /** The message as sent to the remote broker; null until it is next in line. */
    @Nullable
    Delivery copy;

    /** The Packet Identifier; 0 for QoS 0, and for a repair that has not been sent yet. */
    int packetId;

    /** Whether an earlier connection may have sent the message. */
    boolean dup;

    /** Whether the remote broker has sent a positive PUBREC. */
    boolean received;

    /** Whether the remote broker has accepted a later retained message of the same topic. */
    boolean superseded;

    /** Whether the remote broker has rejected the message temporarily on this connection. */
    boolean rejected;

    /** Whether the remote broker has accepted a later message of the same topic before its first response to this one. */
    boolean skipped;

    /** How often the remote broker has rejected the message with an unspecific error. */
    int unspecifiedErrors;

    OutgoingMessage(Delivery original, int packetId, boolean dup, long number, boolean repair) {
        this.original = original;
        this.packetId = packetId;
        this.dup = dup;
        this.number = number;
        this.repair = repair;
    }

    Message message() {
        return original.message();
    }

    Delivery copy() {
        return Objects.requireNonNull(copy, "the copy is made before the message is sent");
    }

    boolean hasTopicOf(OutgoingMessage other) {
        return message().topic().equals(other.message().topic());
    }
}
