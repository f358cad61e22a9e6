package io.covey.bucket.chunk;

import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;

/**
 * A queue entry outside its queue: read from disk, or moving to another session.
 *
 * @param flags see {@link ChunkFormat#flagsOf}
 * @param order see {@code QueuedMessage.order}
 */
@SuppressWarnings("ArrayRecordComponent") // shared with the deliveries, and never modified
public record SpilledEntry(Message message, int flags, int[] subscriptionIds, long order) {
    public long queueBytes() {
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

    /** Returns the Packet Identifier with which the entry may have been sent, or 0. */
    public int parkedPacketId() {
        return (char) sendState();
    }

    /** Returns the argument of {@link ChunkFormat#flagsOf}. */
    public int sendState() {
        return flags >>> Byte.SIZE;
    }

    /** Returns whether the outcome of the entry has been recorded. */
    boolean isReported() {
        return (sendState() & (1 << Character.SIZE)) != 0;
    }

    public void write(ByteWriter out) {
        message.write(out);
        ListCodec.writeInts(subscriptionIds, ChunkFormat.writeFlags(flags, order, out));
    }

    public static SpilledEntry read(ByteReader in) {
        Message message = Message.read(in);
        int flags = ChunkFormat.readFlags(in);
        long order = ChunkFormat.readOrder(flags, in);
        return new SpilledEntry(message, flags & ~ChunkFormat.ORDERED, ListCodec.readInts(in), order);
    }
}
