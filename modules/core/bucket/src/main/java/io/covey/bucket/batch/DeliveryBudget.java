package io.covey.bucket.batch;

import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The memory that a node allows for messages in flight, which cannot be moved to disk. All consumers have the same
 * limit. It halves with each tenth of the budget that is used, so that a consumer that arrives late still gets a share.
 *
 * <p>A session may always have one message in flight, which does not count. Otherwise one large message for many
 * sessions, which the node holds only once, would use up the budget.
 *
 * <p>For a consumer that makes progress, the stalled ones together count as half of the budget at most.
 *
 * @param bytesMax the budget for all replicas on the owner's node
 * @param otherBytes how much of it the node's other replicas use
 * @param stalledBytes how much of it stalled consumers use, in all the node's replicas
 */
public record DeliveryBudget(long bytesMax, long otherBytes, long stalledBytes) {
    /** The most that one session may have in flight. A larger message is dispatched only when no other is in flight. */
    public static final long SESSION_BYTES_MAX = 4L << 20;

    private static final int STEPS = 10;

    /** A stalled consumer gets a fraction of the others' limit, since it may be waiting for a batch to acknowledge. */
    private static final int STALLED_DIVISOR = 8;

    /** Creates a budget without stalled consumers. */
    public DeliveryBudget(long bytesMax, long otherBytes) {
        this(bytesMax, otherBytes, 0);
    }

    /** Returns the limit of a consumer while the bucket's own consumers use this much of the budget. */
    public long sessionBytesMax(long ownBytes, boolean stalled) {
        long used = otherBytes + ownBytes;
        long progressing = limitAt(used - Math.max(0, stalledBytes - bytesMax / 2));
        return stalled ? Math.max(limitAt(used), progressing / STALLED_DIVISOR) : progressing;
    }

    private long limitAt(long usedBytes) {
        long halvings = Math.max(0, usedBytes) / Math.max(1, bytesMax / STEPS);
        return halvings >= STEPS ? 0 : SESSION_BYTES_MAX >> halvings;
    }

    void write(ByteWriter out, int format) {
        out.varLong(bytesMax).varLong(otherBytes);
        if (format >= ReplayedFormat.STALLED_CONSUMERS) {
            out.varLong(stalledBytes);
        }
    }

    static DeliveryBudget read(ByteReader in, int format) {
        return new DeliveryBudget(
                in.varLong(), in.varLong(), format >= ReplayedFormat.STALLED_CONSUMERS ? in.varLong() : 0);
    }
}
