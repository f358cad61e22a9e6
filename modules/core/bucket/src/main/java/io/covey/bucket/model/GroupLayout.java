package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * How a group's messages are spread over its parts. It never changes, so a retried publish finds the part that has its
 * first attempt [exactly once].
 *
 * @param strategy the group's strategy when it was spread, which provides the key
 * @param generation distinguishes the parts from those of an earlier group with the same filter
 */
public record GroupLayout(SharedStrategy strategy, long generation) {
    /** The number of parts. Stored data depends on it. */
    public static final int PARTS = 32;

    /** The threshold for spreading until a node sends its own. Replicas must agree on it, so it must not change. */
    public static final int SPREAD_AFTER = 500;

    /** The default of {@code mqtt.shared.spread-after}. With it, an ordered group spreads at a backlog of 500. */
    public static final int DEFAULT_SPREAD_AFTER = 10_000;

    /** Returns the part that queues a message, 1 to {@link #PARTS}. */
    public int part(String publisher, String topic) {
        return partOfSlot(strategy.queueSlot(publisher, topic));
    }

    /** Returns the part of a key slot. Parts and members both have consecutive slots, so few members share a part. */
    public static int partOfSlot(int slot) {
        return 1 + slot * PARTS / SharedStrategy.SLOTS;
    }

    public void write(ByteWriter out) {
        out.u8(strategy.ordinal()).varLong(generation);
    }

    public static GroupLayout read(ByteReader in) {
        return new GroupLayout(SharedStrategy.values()[in.u8()], in.varLong());
    }
}
