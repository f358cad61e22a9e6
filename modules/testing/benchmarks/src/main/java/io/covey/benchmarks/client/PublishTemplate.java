package io.covey.benchmarks.client;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A pre-encoded PUBLISH for one topic, to which only the per-message fields are added. The payload holds the stream
 * number (4 bytes), the sequence number starting at 0 (8), the send time in nanoseconds (8), and padding.
 */
public final class PublishTemplate {

    public static final int PAYLOAD_HEAD_BYTES = 20;

    private final byte[] head;
    private final int streamId;
    private final boolean withPacketId;
    private final boolean withProperties;
    private final int headBytes;

    private static final int RETAIN = 1;

    /** Null for an empty payload. */
    private final byte @Nullable [] padding;

    /** @param padding the payload after its 20-byte header; shared by all templates of a run */
    public PublishTemplate(String topic, int streamId, int qos, byte[] padding, int version) {
        this(topic, streamId, qos, padding, version, 0, PAYLOAD_HEAD_BYTES);
    }

    /** Creates a template with RETAIN. Null padding gives an empty payload, which deletes the retained message. */
    public static PublishTemplate retained(
            String topic, int streamId, int qos, byte @Nullable [] padding, int version) {
        return new PublishTemplate(topic, streamId, qos, padding, version, RETAIN, PAYLOAD_HEAD_BYTES);
    }

    /** Creates a template whose messages all have the same payload, without the 20-byte header. */
    public static PublishTemplate constant(String topic, int qos, byte[] payload, int version) {
        return new PublishTemplate(topic, 0, qos, payload, version, 0, 0);
    }

    private PublishTemplate(
            String topic, int streamId, int qos, byte @Nullable [] padding, int version, int flags, int headBytes) {
        this.headBytes = headBytes;
        int payloadBytes = padding == null ? 0 : headBytes + padding.length;
        this.head = WireFormat.publishHead(topic, qos, payloadBytes, version);
        this.head[0] |= (byte) flags;
        this.streamId = streamId;
        this.withPacketId = qos > 0;
        this.withProperties = version == 5;
        this.padding = padding;
    }

    public int bytes() {
        int payloadBytes = padding == null ? 0 : headBytes + padding.length;
        return head.length + (withPacketId ? 2 : 0) + (withProperties ? 1 : 0) + payloadBytes;
    }

    public void write(ByteBuffer out, int packetId, long sequence, long sentNanos) {
        out.put(head);
        if (withPacketId) {
            out.putShort((short) packetId);
        }
        if (withProperties) {
            out.put((byte) 0);
        }
        if (padding == null) {
            return;
        }
        if (headBytes > 0) {
            out.putInt(streamId).putLong(sequence).putLong(sentNanos);
        }
        out.put(padding);
    }
}
