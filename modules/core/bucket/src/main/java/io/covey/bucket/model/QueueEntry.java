package io.covey.bucket.model;

import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;

/**
 * A message dispatched from a session's queue to its connection.
 *
 * @param sequence the position in the queue, from 1; the Packet Identifier is {@code 1 + sequence mod 65535}
 * @param delivery the message and its delivery options, at QoS 1 or 2
 * @param state HANDED if the connection must send PUBLISH; RECEIVED if PUBREC has arrived and it must send PUBREL
 * @param dup whether an earlier connection may have sent the message, so that DUP is set
 */
public record QueueEntry(long sequence, Delivery delivery, State state, boolean dup) {
    /** The estimated size of an entry in bytes, excluding its message. */
    private static final int ENTRY_BYTES = 48;

    /** The delivery state, which determines whether the connection sends PUBLISH or PUBREL next. */
    public enum State {
        HANDED,
        RECEIVED
    }

    public Message message() {
        return delivery.message();
    }

    /** Returns the QoS of the delivery. */
    public QoS qos() {
        return delivery.qos();
    }

    /** Returns the Packet Identifier of a sequence number. */
    public static int packetId(long sequence) {
        return 1 + (int) (sequence % 65535);
    }

    /** Returns how much an entry with this many Subscription Identifiers counts against the limit of its queue. */
    public static long queueBytes(Message message, int subscriptionIds) {
        return (long) message.sizeBytes() + ownBytes(subscriptionIds);
    }

    /** Returns the size of an entry with this many Subscription Identifiers, excluding its message. */
    public static int ownBytes(int subscriptionIds) {
        return ENTRY_BYTES + Integer.BYTES * subscriptionIds;
    }
}
