package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The configuration of a Shared Subscription group. Each member brings its node's, and the last to join decides.
 *
 * @param stallMillis how long an ordered group waits for a member's progress before it moves that member's keys
 */
public record SharedPolicy(SharedStrategy strategy, int stallMillis) {
    public static final SharedPolicy ROUND_ROBIN = new SharedPolicy(SharedStrategy.ROUND_ROBIN, 0);

    public void write(ByteWriter out) {
        out.u8(strategy.ordinal()).varInt(stallMillis);
    }

    public static SharedPolicy read(ByteReader in) {
        int strategy = in.u8();
        SharedStrategy[] known = SharedStrategy.values();
        if (strategy >= known.length) {
            throw new UnknownFormatException("a Shared Subscription strategy", strategy, known.length - 1);
        }
        return new SharedPolicy(known[strategy], in.varInt());
    }
}
