package io.covey.bucket.batch;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The memory that a node allows for messages in flight, which cannot be moved to disk. All sessions have the same limit.
 * It halves with each tenth of the budget that is used, so that a session that arrives late still gets a share.
 *
 * <p>A session may always have one message in flight, which does not count. Otherwise one large message for many
 * sessions, which the node holds only once, would use up the budget.
 *
 * @param bytesMax the budget for all replicas on the owner's node
 * @param otherBytes how much of it the node's other replicas use
 */
public record DeliveryBudget(long bytesMax, long otherBytes) {
    /** The most that one session may have in flight. A larger message is dispatched only when no other is in flight. */
    public static final long SESSION_BYTES_MAX = 4L << 20;

    private static final int STEPS = 10;

    /** Returns the limit of each session while the bucket's own sessions use this much of the budget. */
    public long sessionBytesMax(long ownBytes) {
        long halvings = (otherBytes + ownBytes) / Math.max(1, bytesMax / STEPS);
        return halvings >= STEPS ? 0 : SESSION_BYTES_MAX >> halvings;
    }

    void write(ByteWriter out) {
        out.varLong(bytesMax).varLong(otherBytes);
    }

    static DeliveryBudget read(ByteReader in) {
        return new DeliveryBudget(in.varLong(), in.varLong());
    }
}
