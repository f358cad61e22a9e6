package io.covey.wire.channel;

import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.packet.ControlPacket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the received bytes of a connection until they are decoded. Confined to the connection's event loop.
 *
 * <p>Packets are decoded directly from the socket's read buffer. Only an incomplete packet at the end is copied, to be
 * completed by later reads. The buffer therefore holds less than one maximum-size packet, plus any bytes that arrived
 * while decoding was paused.
 */
public final class ReceiveBuffer {
    /**
     * The initial buffer size for an incomplete packet. The buffer grows with the bytes received, not with the length
     * that the client declared.
     */
    private static final int HELD_BYTES_MIN = 64;

    private static final int HEADER_BYTES_MAX = 5;

    private final ByteBufAllocator allocator;
    private final Decoder decoder;

    /** The beginning of an incomplete packet, or null. */
    private @Nullable ByteBuf held;

    /** The bytes that came after {@link #held}, or null. The position of {@link #view} is at the first undecoded one. */
    private @Nullable ByteBuf arrived;

    private @Nullable ByteBuffer view;

    /** Decodes the packets sent by a client or by a server. */
    public interface Decoder {
        /**
         * Decodes one packet and advances the position past it. If the packet is incomplete, returns null and leaves
         * the position unchanged.
         */
        @Nullable
        ControlPacket decode(ByteBuffer in);
    }

    public ReceiveBuffer(ByteBufAllocator allocator, Decoder decoder) {
        this.allocator = allocator;
        this.decoder = decoder;
    }

    /** Returns the number of buffered bytes of an incomplete packet. */
    int heldBytes() {
        return held == null ? 0 : held.readableBytes();
    }

    /** Returns how many undecoded bytes this buffer holds. */
    int bytes() {
        return heldBytes() + (view == null ? 0 : view.remaining());
    }

    /**
     * Returns the length of the next packet, or 0 if its length field is malformed. Requires {@link #bytes} to be at
     * least five.
     */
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

    /** Adds bytes from the socket and takes ownership of their buffer. */
    public void add(ByteBuf bytes) {
        ByteBuf waiting = arrived;
        if (waiting == null) {
            arrived(bytes);
        } else {
            // Decoding is paused. Auto-read is off then, but the socket still delivers what it had already read.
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

    /** Returns whether {@link #next} may find a packet without another {@link #add}. */
    public boolean hasArrived() {
        return arrived != null;
    }

    /**
     * Decodes the next packet, or returns null if it is incomplete.
     *
     * @throws io.covey.protocol.ProtocolViolation if the packet is malformed; do not call this method again after that
     */
    public @Nullable ControlPacket next() {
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
        ControlPacket packet = decodeOrRewind(undecoded);
        if (packet == null) {
            hold(undecoded);
            releaseArrived();
        } else if (!undecoded.hasRemaining()) {
            releaseArrived();
        }
        return packet;
    }

    /** Leaves a malformed packet in the buffer, so that {@link #release(Consumer)} starts at a packet boundary. */
    private @Nullable ControlPacket decodeOrRewind(ByteBuffer undecoded) {
        int start = undecoded.position();
        int end = undecoded.limit();
        try {
            return decoder.decode(undecoded);
        } catch (ProtocolViolation malformed) {
            undecoded.limit(end).position(start);
            throw malformed;
        }
    }

    private int nextPacketBytesMax() {
        return bytes() < HEADER_BYTES_MAX ? 0 : nextPacketBytes();
    }

    private void hold(ByteBuffer incomplete) {
        if (incomplete.hasRemaining()) {
            // Twice the size is what the next byte would make it grow to, after another copy.
            held = allocator
                    .buffer(Math.max(HELD_BYTES_MIN, Math.min(2 * incomplete.remaining(), nextPacketBytesMax())))
                    .writeBytes(incomplete);
        }
    }

    /** Appends newly received bytes to the incomplete packet, and decodes the packet if it is now complete. */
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

    /** Returns the number of bytes that the packet still lacks, or 1 if its length field is incomplete. */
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

    /**
     * Moves the undecoded bytes to a smaller buffer if they fill less than a quarter of the current one. Call this when
     * decoding pauses.
     */
    public void compact() {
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

    /** Passes all undecoded bytes to a reader, in order, and then discards them. */
    void release(Consumer<ByteBuf> reader) {
        if (held != null) {
            reader.accept(held);
        }
        if (arrived != null) {
            skipDecoded(arrived);
            reader.accept(arrived);
        }
        release();
    }

    /** Discards all buffered bytes. */
    public void release() {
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
