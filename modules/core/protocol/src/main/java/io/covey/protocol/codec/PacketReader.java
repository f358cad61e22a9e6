package io.covey.protocol.codec;

import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.Utf8;
import java.nio.ByteBuffer;

/**
 * Frames one packet in a buffer and reads the MQTT data types [MQTT 5.0, 1.5] within it. Not thread-safe.
 *
 * <p>A client cannot make the broker allocate memory for bytes that it never sends: a packet is read only once it is
 * complete, and each length field is checked against the remaining bytes.
 */
final class PacketReader {
    static final byte[] NO_BYTES = {};

    private static final ByteBuffer NO_BUFFER = ByteBuffer.allocate(0);
    private static final int VAR_INT_BYTES_MAX = 4;

    private final String sizeClause;
    private final int userPropertiesMax;

    private ByteBuffer in = NO_BUFFER;
    private int index;
    private int end;
    private boolean lengthIsMinimal;

    /**
     * Creates a reader.
     *
     * @param sizeClause the specification clause to cite for an oversized packet
     * @param userPropertiesMax the maximum number of User Properties in one property list
     */
    PacketReader(String sizeClause, int userPropertiesMax) {
        this.sizeClause = sizeClause;
        this.userPropertiesMax = userPropertiesMax;
    }

    int userPropertiesMax() {
        return userPropertiesMax;
    }

    /**
     * Reads the fixed header at the buffer's position, which does not move. If the packet is complete, the other
     * methods can then read it.
     *
     * @param maximumSizeBytes the largest total size of this packet
     * @return whether the packet is complete
     * @throws ProtocolViolation as soon as the header shows that the packet is too large or its length malformed
     */
    boolean open(ByteBuffer buffer, int maximumSizeBytes) {
        int start = buffer.position();
        int limit = buffer.limit();
        int at = start + 1;
        int length = 0;
        int next = 0x80;
        for (int shift = 0; next >= 0x80; shift += 7) {
            if (at - start > VAR_INT_BYTES_MAX) {
                throw ProtocolViolation.malformed("2.1.4", "Remaining Length exceeds four bytes");
            }
            if (at >= limit) {
                return false;
            }
            next = buffer.get(at++) & 0xFF;
            length |= (next & 0x7F) << shift;
        }
        if (at - start + length > maximumSizeBytes) {
            throw new ProtocolViolation(
                    ReasonCode.PACKET_TOO_LARGE,
                    sizeClause,
                    "packet of " + (at - start + length) + " bytes exceeds the limit of " + maximumSizeBytes);
        }
        if (length > limit - at) {
            return false;
        }
        lengthIsMinimal = next != 0 || at == start + 2;
        in = buffer;
        index = at;
        end = at + length;
        return true;
    }

    /** Rejects a Remaining Length that is not minimally encoded, which only MQTT 5.0 forbids. */
    void checkLength(ProtocolVersion version) {
        if (!lengthIsMinimal && version.isV5()) {
            throw ProtocolViolation.malformed(
                    "MQTT-1.5.5-1", "Remaining Length is not minimally encoded"); // [MQTT-1.5.5-1]
        }
    }

    /** Finishes the packet and advances the buffer past it. Rejects a packet with unread trailing bytes. */
    void close() {
        if (index != end) {
            throw ProtocolViolation.malformed("2.1.4", "unexpected bytes at the end of the packet");
        }
        in.position(end);
        in = NO_BUFFER;
    }

    /**
     * Restricts reading to the next {@code length} bytes, such as a property list. Returns the previous limit for
     * {@link #leave}.
     */
    int enter(int length) {
        require(length);
        int outer = end;
        end = index + length;
        return outer;
    }

    /** Restores the limit returned by {@link #enter}. */
    void leave(int outer) {
        end = outer;
    }

    int remaining() {
        return end - index;
    }

    boolean hasRemaining() {
        return index < end;
    }

    private void require(int length) {
        if (length > end - index) {
            throw ProtocolViolation.malformed("2.1.4", "field extends past the end of its packet or property list");
        }
    }

    /** Reads an unsigned byte. */
    int u8() {
        require(1);
        return in.get(index++) & 0xFF;
    }

    /** Reads a Two Byte Integer, 0 to 65535. */
    int u16() {
        require(2);
        int value = (in.get(index) & 0xFF) << 8 | in.get(index + 1) & 0xFF;
        index += 2;
        return value;
    }

    /** Reads an unsigned Four Byte Integer. */
    long u32() {
        return (long) u16() << 16 | u16();
    }

    /** Reads a Variable Byte Integer, 0 to 268,435,455. */
    int varInt() {
        int value = 0;
        for (int i = 0; i < VAR_INT_BYTES_MAX; i++) {
            int next = u8();
            value |= (next & 0x7F) << (7 * i);
            if (next < 0x80) {
                if (next == 0 && i > 0) {
                    throw ProtocolViolation.malformed(
                            "MQTT-1.5.5-1", "Variable Byte Integer is not minimally encoded"); // [MQTT-1.5.5-1]
                }
                return value;
            }
        }
        throw ProtocolViolation.malformed("1.5.5", "Variable Byte Integer exceeds four bytes");
    }

    /** Reads a Packet Identifier, 1 to 65535. */
    int packetId() {
        int id = u16();
        if (id == 0) {
            // [MQTT311-2.3.1-1]
            throw ProtocolViolation.protocolError("MQTT-2.2.1-3", "Packet Identifier must not be 0"); // [MQTT-2.2.1-3]
        }
        return id;
    }

    /** Reads the next {@code length} bytes into a new array. */
    byte[] bytes(int length) {
        require(length);
        if (length == 0) {
            return NO_BYTES;
        }
        byte[] bytes = new byte[length];
        in.get(index, bytes);
        index += length;
        return bytes;
    }

    /** Reads length-prefixed Binary Data. */
    byte[] binary() {
        return bytes(u16());
    }

    /** Reads a UTF-8 Encoded String. */
    String string() {
        int length = u16();
        return length == 0 ? "" : Utf8.decode(bytes(length));
    }

    /** Returns whether the next bytes equal {@code expected}, without consuming them. */
    boolean startsWith(ByteBuffer expected) {
        int length = expected.remaining();
        if (length > end - index) {
            return false;
        }
        int mismatch = in.position(index).mismatch(expected);
        return mismatch < 0 || mismatch >= length;
    }

    void skip(int length) {
        require(length);
        index += length;
    }
}
