package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Why a stored message is not dispatched to a consumer whose window has space.
 *
 * @param holder the client id of the consumer that holds what this one waits for, or the empty string if none is known
 */
public record DeliveryWait(Cause cause, String holder) {
    /** The ordinals are serialized, so do not reorder the constants. */
    public enum Cause {
        UNKNOWN("an unknown cause; please report this as a bug"),
        OWN_BYTES("its own acknowledgements, because its messages in flight have reached the size limit"),
        DELIVERY_BUDGET("the delivery budget, which other consumers use up with unacknowledged messages"),
        DISK("the next message to be read from disk"),
        LARGE_MESSAGE("a large message on disk, which is not read while unacknowledged ones hold half of the memory"),
        KEY_LOCKED("the acknowledgement of an earlier message with the same key"),
        BUSY_MEMBER("a busy member, whose messages are ahead in the group's queue"),
        SPREADING("the messages from before its group was spread"),
        SET_ASIDE("earlier messages that were set aside"),
        PREVIOUS_CONNECTION("its previous connection to return the group's messages"),
        ISOLATION("its own acknowledgements, because a group isolates a message that may have made a member fail"),
        RETRY_DELAY("the retry-delay of a message whose delivery has failed"),
        RECEIPTS("earlier delivery receipts to be accepted by their sinks and subscribers"),
        MOVE("a move of its queued messages to another session"),
        WITHHELD("its withheld messages to be checked against the ACL again"),
        BACKLOG_WITHHELD("the other members to take the group's backlog, because it has subscribed at QoS 0");

        private final String description;

        Cause(String description) {
            this.description = description;
        }
    }

    public static DeliveryWait of(Cause cause) {
        return new DeliveryWait(cause, "");
    }

    /** Returns what the consumer waits for, to follow the words "waiting for". */
    public String description() {
        return holder.isEmpty() ? cause.description : cause.description + " (held by client '" + holder + "')";
    }

    public ByteWriter write(ByteWriter out) {
        return out.u8(cause.ordinal()).string(holder);
    }

    public static DeliveryWait read(ByteReader in) {
        return new DeliveryWait(Cause.values()[in.u8()], in.string());
    }
}
