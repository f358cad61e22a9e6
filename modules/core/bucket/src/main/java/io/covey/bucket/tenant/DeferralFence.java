package io.covey.bucket.tenant;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The number that a shard gives all of one tenant's deferrable appends in flight. A bucket that has rejected one of them
 * also rejects the later ones, so that they follow it through the deferred queue [message ordering].
 */
public final class DeferralFence {
    /** The fence of an append that is not deferred after a rejection. */
    public static final int NONE = 0;

    /** The fence that every bucket rejects, unless it has the message already. */
    public static final int CLOSED = -1;

    /** Replaces the boolean with which the following field starts, so that an append without a fence keeps its format. */
    private static final int MARKER = 2;

    private DeferralFence() {}

    /** Returns a new fence. If it equals an earlier one, messages are only deferred needlessly. */
    public static int of(long random) {
        return (Long.hashCode(random) >>> 1) | 1;
    }

    /** Writes a fence, which a boolean must follow. */
    public static ByteWriter write(int fence, ByteWriter out) {
        return fence == NONE ? out : out.u8(MARKER).i32(fence);
    }

    public static int read(ByteReader in) {
        return in.skipIf(MARKER) ? in.i32() : NONE;
    }
}
