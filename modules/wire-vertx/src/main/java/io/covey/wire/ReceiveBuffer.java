package io.covey.wire;

import io.covey.protocol.ControlPacket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Received bytes of a connection that are not decoded yet. Owned by the connection's loop.
 *
 * <p>The decoder reads packets directly from the buffer that the socket was read into. Only an incomplete packet at the end is copied; the next bytes complete it.
 * So this buffer holds less than one packet of the largest size, and bytes that came while nobody asked for packets.
 */
final class ReceiveBuffer {
    /** The smallest buffer for an incomplete packet. It grows with the bytes that come, not with the length that the client has announced. */
    private static final int HELD_BYTES_MIN = 64;

    private static final int HEADER_BYTES_MAX = 5;

    private final ByteBufAllocator allocator;
    private final Decoder decoder;

    /** The beginning of an incomplete packet, or null. */
    private @Nullable ByteBuf held;

    /** The bytes that came after {@link #held}, or null. The position of {@link #view} is at the first undecoded one. */
    private @Nullable ByteBuf arrived;

    private @Nullable ByteBuffer view;

    /** Decodes packets of a client, or of a server. */
    interface Decoder {
        /** Decodes one packet and moves the position behind it; null, and the position stays, when the packet's end has not come. */
        @Nullable
        ControlPacket decode(ByteBuffer in);
    }

    ReceiveBuffer(ByteBufAllocator allocator, Decoder decoder) {
        this.allocator = allocator;
        this.decoder = decoder;
    }

    /** How many bytes of an incomplete packet this buffer holds. */
    int heldBytes() {
        return held == null ? 0 : held.readableBytes();
    }

    /** Returns how many undecoded bytes this buffer holds. */
    int bytes() {
        return heldBytes() + (view == null ? 0 : view.remaining());
    }

    /** Returns the length of the next packet, or 0 if that is malformed. At least five {@link #bytes} must be there. */
    int nextPacketBytes() {
        int remainingLength = 0;
        for (int i = 1; i < HEADER_BYTES_MAX; i++) {
            int next = byteAt(i);
            remainingLength |= (next & 0x7F) << 7 * (i - 1);
            if (next >= 0) {
                return 1 + i + remainingLength;
            }
        }
        return 0;
    }

    private byte byteAt(int index) {
        if (held != null && index < held.readableBytes()) {
            return held.getByte(held.readerIndex() + index);
        }
        ByteBuffer undecoded = Objects.requireNonNull(view);
        return undecoded.get(undecoded.position() + index - heldBytes());
    }

    /** Adds bytes from the socket, and takes over their buffer. */
    void add(ByteBuf bytes) {
        ByteBuf waiting = arrived;
        if (waiting == null) {
            arrived(bytes);
        } else {
            // Nobody has asked for packets since the last bytes came. Reading is off then, but the socket still
            // delivers what it had read.
            skipDecoded(waiting);
            waiting = waiting.discardReadBytes().writeBytes(bytes);
            bytes.release();
            arrived(waiting);
        }
    }

    private void arrived(ByteBuf bytes) {
        arrived = bytes;
        view = bytes.nioBufferCount() == 1
                ? bytes.internalNioBuffer(bytes.readerIndex(), bytes.readableBytes())
                : bytes.nioBuffer();
    }

    private void skipDecoded(ByteBuf bytes) {
        ByteBuffer undecoded = view;
        if (undecoded != null) {
            bytes.readerIndex(bytes.writerIndex() - undecoded.remaining());
        }
    }

    /** Whether {@link #next} may find a packet without another {@link #add}. */
    boolean hasArrived() {
        return arrived != null;
    }

    /**
     * Decodes the next packet; null when its end has not come.
     *
     * @throws io.covey.protocol.ProtocolViolation when the bytes are no valid packet. Then this method must not be called again
     */
    @Nullable
    ControlPacket next() {
        while (held != null) {
            if (arrived == null) {
                return null;
            }
            ControlPacket packet = complete(held);
            if (packet != null) {
                return packet;
            }
        }
        ByteBuf bytes = arrived;
        ByteBuffer undecoded = view;
        if (bytes == null || undecoded == null) {
            return null;
        }
        ControlPacket packet = decoder.decode(undecoded);
        if (packet == null) {
            hold(undecoded);
            releaseArrived();
        } else if (!undecoded.hasRemaining()) {
            releaseArrived();
        }
        return packet;
    }

    private void hold(ByteBuffer incomplete) {
        if (incomplete.hasRemaining()) {
            held = allocator
                    .buffer(Math.max(HELD_BYTES_MIN, incomplete.remaining()))
                    .writeBytes(incomplete);
        }
    }

    /** Moves the incomplete packet's next bytes behind its first ones, and decodes it if it is complete. */
    private @Nullable ControlPacket complete(ByteBuf packetBytes) {
        ByteBuffer undecoded = view;
        if (undecoded == null) {
            return null;
        }
        int wanted = Math.min(missing(packetBytes), undecoded.remaining());
        int end = undecoded.limit();
        undecoded.limit(undecoded.position() + wanted);
        packetBytes.writeBytes(undecoded);
        undecoded.limit(end);
        if (!undecoded.hasRemaining()) {
            releaseArrived();
        }
        ControlPacket packet =
                decoder.decode(packetBytes.internalNioBuffer(packetBytes.readerIndex(), packetBytes.readableBytes()));
        if (packet != null) {
            packetBytes.release();
            held = null;
        }
        return packet;
    }

    /** How many bytes the packet still needs; 1 while its length has not come. */
    private static int missing(ByteBuf packet) {
        int start = packet.readerIndex();
        int readable = packet.readableBytes();
        int remainingLength = 0;
        for (int i = 1; i < Math.min(readable, HEADER_BYTES_MAX); i++) {
            int next = packet.getByte(start + i);
            remainingLength |= (next & 0x7F) << 7 * (i - 1);
            if (next >= 0) {
                return 1 + i + remainingLength - readable;
            }
        }
        return 1;
    }

    /** Copies the undecoded bytes to a smaller buffer, where they are few. To be called when nobody will ask for packets for a while. */
    void settle() {
        ByteBuf bytes = arrived;
        ByteBuffer undecoded = view;
        if (bytes != null && undecoded != null && undecoded.remaining() < bytes.capacity() / 4) {
            ByteBuf rest = allocator.buffer(undecoded.remaining()).writeBytes(undecoded);
            bytes.release();
            arrived(rest);
        }
    }

    boolean holdsMemory() {
        return held != null || arrived != null;
    }

    /** Drops all bytes. */
    void release() {
        releaseArrived();
        if (held != null) {
            held.release();
            held = null;
        }
    }

    private void releaseArrived() {
        if (arrived != null) {
            arrived.release();
            arrived = null;
            view = null;
        }
    }
}
