package io.covey.bucket.command;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * An effect that a node must apply exactly once to other buckets on behalf of this bucket. The node attaches
 * {@link DeduplicationId#ofOutbox}, which the target buckets use for deduplication.
 *
 * @param number the entry's sequence number within the bucket, from 1
 * @param lowest the lowest number in the outbox when this entry was listed
 */
public record OutboxEntry(long number, long lowest, OutboxEffect effect) {
    public void write(ByteWriter out) {
        out.varLong(number).varLong(lowest);
        effect.write(out);
    }

    public static OutboxEntry read(ByteReader in) {
        return new OutboxEntry(in.varLong(), in.varLong(), OutboxEffect.read(in));
    }
}
