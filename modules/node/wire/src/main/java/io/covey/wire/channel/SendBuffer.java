package io.covey.wire.channel;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.PublishHead;
import io.covey.protocol.QoS;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.packet.ControlPacket;
import io.covey.wire.loop.VertxEventLoop;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Encodes outgoing packets for one client and buffers the bytes until the next flush. Holds no memory while empty.
 * Confined to the connection's event loop.
 */
public final class SendBuffer {
    /** Up to this size, copying a payload after its header is cheaper than writing it as a separate buffer. */
    static final int COPIED_PAYLOAD_BYTES_MAX = 2048;

    /** A payload up to this size is copied for its first receiver. Further receivers share one copy. */
    private static final int FIRST_COPY_BYTES_MAX = 16 << 10;

    /** The flush threshold. The kernel's cost is mostly per segment, which has at most 64 KiB. */
    static final int FLUSH_BYTES = 56 << 10;

    private static final int BUFFER_BYTES_MIN = 256;
    private static final int MILLIS_PER_SECOND = 1000;

    private final Channel channel;
    private final VertxEventLoop loop;
    private @Nullable ByteBuf open;
    private @Nullable PayloadStream stream;
    private int unflushedBytes;
    private int lastBytes;

    public SendBuffer(Channel channel, VertxEventLoop loop) {
        this.channel = channel;
        this.loop = loop;
    }

    /** Returns whether the buffer has reached the flush threshold. */
    public boolean isFull() {
        return unflushedBytes >= FLUSH_BYTES;
    }

    /** Adds a packet that is not a PUBLISH. */
    public void add(ControlPacket packet, ProtocolVersion version) {
        ByteWriter encoded = loop.scratch();
        PacketEncoder.encode(packet, version, encoded);
        buffer(encoded.size()).writeBytes(encoded.array(), 0, encoded.size());
        added(encoded.size());
    }

    /** Adds a PUBLISH; the parameters are those of {@link io.covey.connection.spi.PacketOutput#sendPublish}. */
    public void add(Delivery delivery, int packetId, boolean dup, int topicAlias, ProtocolVersion version) {
        Message message = delivery.message();
        QoS qos = delivery.qos();
        PublishHead head = head(message, version, qos != QoS.AT_MOST_ONCE, delivery.subscriptionIds(), topicAlias);
        byte[] payload = message.payload();
        boolean copied = payload.length <= COPIED_PAYLOAD_BYTES_MAX
                || (!Message.isLarge(payload)
                        && loop.isFirstReceiver(payload)
                        && payload.length <= FIRST_COPY_BYTES_MAX);
        byte[] bytes = head.bytes();
        ByteBuf out = buffer(bytes.length + (copied ? payload.length : 0));
        int start = out.writerIndex();
        out.writeBytes(bytes);
        out.setByte(start, bytes[0] | (dup ? 8 : 0) | qos.value() << 1 | (delivery.retain() ? 1 : 0));
        if (head.packetIdOffset() >= 0) {
            out.setShort(start + head.packetIdOffset(), packetId);
        }
        if (head.expiryOffset() >= 0) {
            out.setInt(start + head.expiryOffset(), remainingSeconds(message.expiresAtMillis(), loop.clusterMillis()));
        }
        if (copied) {
            out.writeBytes(payload);
        } else {
            writeOpen();
            if (Message.isLarge(payload)) {
                stream(payload);
            } else {
                write(loop.sharedPayload(channel.alloc()));
            }
        }
        added(bytes.length + payload.length);
    }

    private void stream(byte[] payload) {
        if (stream == null) {
            stream = new PayloadStream(channel);
            channel.pipeline().addLast(stream);
        }
        write(payload);
    }

    /** Returns the handler that streams large payloads; null before the first one. */
    @Nullable
    PayloadStream payloadStream() {
        return stream;
    }

    private void added(int bytes) {
        unflushedBytes += bytes;
        loop.traffic().packetSent(bytes);
    }

    private static PublishHead head(
            Message message, ProtocolVersion version, boolean withPacketId, int[] subscriptionIds, int topicAlias) {
        if (subscriptionIds.length == 0 && topicAlias == 0 || !version.isV5()) {
            return message.head(version, withPacketId);
        }
        return PublishHead.encode(message, version, withPacketId, topicAlias, subscriptionIds);
    }

    /**
     * Returns the message's remaining lifetime in seconds. Rounds up, so that a message that was not delayed keeps its
     * full Message Expiry Interval [MQTT-3.3.2-6].
     */
    static int remainingSeconds(long expiresAtMillis, long nowMillis) {
        long left = expiresAtMillis - nowMillis;
        return left <= 0 ? 0 : (int) ((left + MILLIS_PER_SECOND - 1) / MILLIS_PER_SECOND);
    }

    private ByteBuf buffer(int bytes) {
        ByteBuf buffer = open;
        if (buffer == null) {
            // Size the buffer like the previous one, which is the best estimate.
            buffer = channel.alloc().directBuffer(Math.max(bytes, Math.max(lastBytes, BUFFER_BYTES_MIN)));
            open = buffer;
        }
        return buffer;
    }

    private void writeOpen() {
        ByteBuf buffer = open;
        if (buffer != null) {
            open = null;
            lastBytes = buffer.readableBytes();
            write(buffer);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // failures are reported to MqttChannel.exceptionCaught
    private void write(Object bytes) {
        channel.write(bytes, channel.voidPromise());
    }

    /** Writes all buffered bytes to the channel without flushing. */
    public void write() {
        writeOpen();
        unflushedBytes = 0;
    }

    /** Flushes, if there is anything to flush. */
    public void flush() {
        if (unflushedBytes > 0) {
            write();
            channel.flush();
        }
    }

    boolean holdsMemory() {
        return open != null;
    }

    /** Discards all buffered bytes. */
    public void release() {
        ByteBuf buffer = open;
        if (buffer != null) {
            open = null;
            buffer.release();
        }
        unflushedBytes = 0;
    }
}
