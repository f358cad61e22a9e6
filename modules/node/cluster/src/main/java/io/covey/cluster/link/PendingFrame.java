package io.covey.cluster.link;

import io.covey.broker.link.NodeMessageCodec;
import io.covey.control.ControlMessage;
import io.covey.control.NodeMessage;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait to be sent to one node as one frame, and the bytes of earlier frames that the event bus has not written yet. Large payloads have a
 * limit of their own, so that they cannot displace lease renewals. Not thread-safe.
 */
public final class PendingFrame {
    /** How many bytes of large payloads may wait, and how many other bytes. A single message may exceed it. */
    static final int WAITING_BYTES_MAX = 16 << 20;

    /** The additional bytes that only lease renewals may use. */
    private static final int LEASE_BYTES_MAX = 64 << 10;

    /** A link of 100 Mbit/s needs about 0.1 s for this many bytes. */
    private static final int CONGESTED_BYTES = 1 << 20;

    private static final int CAPACITY = 4 << 10;
    private static final int KEPT_CAPACITY_MAX = 1 << 20;

    private final long node;
    private final LongSupplier incarnation;
    private SplicedBytes gathered = new SplicedBytes(CAPACITY);

    /** Null unless this frame uses back-references. */
    private @Nullable PayloadReferences references;

    private long unwrittenBytes;
    private long unwrittenPayloadBytes;

    /** A complete frame. */
    public sealed interface Frame {
        int length();

        /** Returns how many of the bytes are large payloads. */
        long payloadBytes();

        /** Returns the frame as one buffer, which copies its large payloads. */
        Buffer bytes();
    }

    /** A frame without large payloads. */
    private record SmallFrame(Buffer bytes) implements Frame {
        @Override
        public int length() {
            return bytes.length();
        }

        @Override
        public long payloadBytes() {
            return 0;
        }
    }

    /** A frame that points to its large payloads. */
    record LargeFrame(SplicedBytes content) implements Frame {
        @Override
        public int length() {
            return content.length();
        }

        @Override
        public long payloadBytes() {
            return content.splicedBytes();
        }

        @Override
        public Buffer bytes() {
            return copyOf(content);
        }
    }

    /**
     * @param node the incarnation that receives the frames
     * @param incarnation this node's incarnation
     */
    public PendingFrame(long node, LongSupplier incarnation) {
        this.node = node;
        this.incarnation = incarnation;
        begin();
    }

    private void begin() {
        NodeMessageCodec.begin(node, gathered.writer().i64(incarnation.getAsLong()));
    }

    /** Adds a message. Returns false, and drops it, if too many bytes wait. */
    public boolean add(int shard, NodeMessage message) {
        if (gathered.writer().size() + unwrittenBytes
                > WAITING_BYTES_MAX + (renewsLease(message) ? LEASE_BYTES_MAX : 0)) {
            return false;
        }
        List<byte[]> payloads = NodeMessageCodec.largePayloads(message);
        if (!payloads.isEmpty() && !admit(payloads)) {
            return false;
        }
        NodeMessageCodec.write(shard, message, gathered.writer());
        return true;
    }

    static boolean renewsLease(NodeMessage message) {
        return message instanceof ControlMessage.LeaseRequest || message instanceof ControlMessage.LeaseGrant;
    }

    /** Returns whether a new message would wait behind many bytes. */
    boolean isCongested() {
        return gathered.length() + unwrittenBytes + unwrittenPayloadBytes > CONGESTED_BYTES;
    }

    private boolean admit(List<byte[]> payloads) {
        if (references == null && gathered.splicedBytes() == 0) {
            references = new PayloadReferences();
            SplicedBytes before = gathered;
            gathered = new SplicedBytes(CAPACITY, references);
            gathered.append(before);
        }
        long added = 0;
        for (byte[] payload : payloads) {
            added += references != null && references.contains(payload) ? 0 : payload.length;
        }
        long waiting = gathered.splicedBytes() + unwrittenPayloadBytes;
        return added == 0 || waiting == 0 || waiting + added <= WAITING_BYTES_MAX;
    }

    /** Completes the frame and begins the next one. The frame counts as waiting until {@link #written}. */
    public Frame take() {
        boolean isLarge = gathered.splicedBytes() > 0;
        Frame frame = isLarge ? new LargeFrame(gathered) : new SmallFrame(copyOf(gathered));
        unwrittenBytes += gathered.writer().size();
        unwrittenPayloadBytes += frame.payloadBytes();
        boolean reusable = !isLarge && references == null && gathered.writer().size() <= KEPT_CAPACITY_MAX;
        gathered = reusable ? gathered.clear() : new SplicedBytes(CAPACITY);
        references = null;
        begin();
        return frame;
    }

    private static Buffer copyOf(SplicedBytes content) {
        Buffer bytes = Buffer.buffer(content.length());
        content.writeTo(bytes::appendBytes);
        return bytes;
    }

    /** Records that the event bus has written or dropped a frame of this length. */
    public void written(int length, long payloadBytes) {
        unwrittenBytes -= length - payloadBytes;
        unwrittenPayloadBytes -= payloadBytes;
    }
}
