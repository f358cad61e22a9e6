package io.covey.bridge;

import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One message on its way from the bridge's session to the remote broker. Owned by the event loop. */
final class Transfer {
    /** The message as this cluster has it. */
    final Delivery original;

    /** The position among the messages of one connection. */
    final long number;

    /** Whether reconciliation sends it, so that it is not in the session's queue. */
    final boolean repair;

    /** The message as the remote broker gets it; null until it is next in line. */
    @Nullable
    Delivery copy;

    /** 0 for QoS 0, and for a repair until it is sent. */
    int packetId;

    /** Whether an earlier connection may have sent it. */
    boolean dup;

    /** Whether the remote broker has sent a positive PUBREC. */
    boolean received;

    /** Whether the remote broker has accepted a later retained message of the same topic. */
    boolean superseded;

    /** How often the remote broker has rejected it without naming a cause. */
    int unspecifiedErrors;

    Transfer(Delivery original, int packetId, boolean dup, long number, boolean repair) {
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

    boolean hasTopicOf(Transfer other) {
        return message().topic().equals(other.message().topic());
    }
}
