package io.covey.wire;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.ControlPacket;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.PacketEncoder;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.PublishHead;
import io.covey.protocol.QoS;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the packets to one client, and collects their bytes until the flush. Holds no memory while there is nothing to send. Owned by the connection's loop.
 */
final class SendBuffer {
    /** Up to this size it is cheaper to copy a payload behind its head than to give it to the socket by itself. */
    static final int COPIED_PAYLOAD_BYTES_MAX = 2048;

    /** With this many bytes a flush does not get cheaper by waiting for more. */
    static final int FLUSH_BYTES = 32 * 1024;

    private static final int BUFFER_BYTES_MIN = 256;
    private static final int MILLIS_PER_SECOND = 1000;

    private final Channel channel;
    private final VertxEventLoop loop;
    private @Nullable ByteBuf open;
    private @Nullable PayloadStream stream;
    private int unflushedBytes;
    private int lastBytes;

    SendBuffer(Channel channel, VertxEventLoop loop) {
        this.channel = channel;
        this.loop = loop;
    }

    /** Whether enough has been collected to flush it now. */
    boolean isFull() {
        return unflushedBytes >= FLUSH_BYTES;
    }

    /** Adds a packet that is not a PUBLISH. */
    void add(ControlPacket packet, ProtocolVersion version) {
        ByteWriter encoded = loop.scratch();
        PacketEncoder.encode(packet, version, encoded);
        room(encoded.size()).writeBytes(encoded.array(), 0, encoded.size());
        added(encoded.size());
    }

    /** Adds a PUBLISH; the parameters are those of {@link io.covey.connection.PacketOutput#sendPublish}. */
    void add(Delivery delivery, int packetId, boolean dup, int topicAlias, ProtocolVersion version) {
        Message message = delivery.message();
        QoS qos = delivery.qos();
        PublishHead head = head(message, version, qos != QoS.AT_MOST_ONCE, delivery.subscriptionIds(), topicAlias);
        byte[] payload = message.payload();
        boolean copied = payload.length <= COPIED_PAYLOAD_BYTES_MAX;
        byte[] bytes = head.bytes();
        ByteBuf out = room(bytes.length + (copied ? payload.length : 0));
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
                write(loop.shared(payload, channel.alloc()));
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

    /** The rest of the message's life in seconds, rounded up. So a message that has not waited keeps its whole Message Expiry Interval [MQTT-3.3.2-6]. */
    static int remainingSeconds(long expiresAtMillis, long nowMillis) {
        long left = expiresAtMillis - nowMillis;
        return left <= 0 ? 0 : (int) ((left + MILLIS_PER_SECOND - 1) / MILLIS_PER_SECOND);
    }

    private ByteBuf room(int bytes) {
        ByteBuf buffer = open;
        if (buffer == null) {
            // The last turn is the best guess for how much this turn will send.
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

    @SuppressWarnings("FutureReturnValueIgnored") // failures come to MqttChannel.exceptionCaught
    private void write(Object bytes) {
        channel.write(bytes, channel.voidPromise());
    }

    /** Gives all bytes to the channel without flushing them. */
    void write() {
        writeOpen();
        unflushedBytes = 0;
    }

    /** Flushes, if there is anything to flush. */
    void flush() {
        if (unflushedBytes > 0) {
            write();
            channel.flush();
        }
    }

    boolean holdsMemory() {
        return open != null;
    }

    /** Drops all bytes. */
    void release() {
        ByteBuf buffer = open;
        if (buffer != null) {
            open = null;
            buffer.release();
        }
        unflushedBytes = 0;
    }
}
