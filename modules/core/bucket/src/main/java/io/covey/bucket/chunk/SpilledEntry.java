package io.covey.bucket.chunk;

import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;

/**
 * A queue entry that was read from disk.
 *
 * @param flags see {@link ChunkFormat#flagsOf}
 */
@SuppressWarnings("ArrayRecordComponent") // shared with the deliveries, and never modified
public record SpilledEntry(Message message, int flags, int[] subscriptionIds) {
    long queueBytes() {
        return QueueEntry.queueBytes(message, subscriptionIds.length);
    }

    public QoS qos() {
        return QoS.of(flags & ChunkFormat.QOS);
    }

    public boolean retain() {
        return (flags & ChunkFormat.RETAIN) != 0;
    }

    public boolean unlessOutdated() {
        return (flags & ChunkFormat.UNLESS_OUTDATED) != 0;
    }

    void write(ByteWriter out) {
        message.write(out);
        ListCodec.writeInts(subscriptionIds, out.u8(flags));
    }

    static SpilledEntry read(ByteReader in) {
        return new SpilledEntry(Message.read(in), in.u8(), ListCodec.readInts(in));
    }
}
