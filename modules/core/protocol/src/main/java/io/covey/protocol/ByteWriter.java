package io.covey.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A growable byte buffer with the encodings shared by MQTT packets, batches and cluster messages. Not thread-safe.
 *
 * <p>Fixed-size numbers are big-endian. {@link #varInt} is MQTT's Variable Byte Integer, and {@link #varLong} extends
 * that scheme to 64 bits.
 */
public final class ByteWriter {
    /** Some JVMs cannot allocate larger arrays. */
    private static final int ARRAY_LENGTH_MAX = Integer.MAX_VALUE - 8;

    private final @Nullable SplicedBytes spliced;
    private byte[] bytes;
    private int size;

    /** Creates a writer with the given initial capacity. */
    public ByteWriter(int capacity) {
        this(capacity, null);
    }

    ByteWriter(int capacity, @Nullable SplicedBytes spliced) {
        this.bytes = new byte[capacity];
        this.spliced = spliced;
    }

    public int size() {
        return size;
    }

    /** Returns the backing array, whose first {@link #size()} bytes are valid. The next write may replace it. */
    public byte[] array() {
        return bytes;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    /** Resets the size to 0 and keeps the backing array. */
    public ByteWriter clear() {
        size = 0;
        return this;
    }

    /** Ensures capacity for {@code extra} more bytes. */
    public void ensure(int extra) {
        if (extra > bytes.length - size) {
            int needed = Math.addExact(size, extra);
            bytes = Arrays.copyOf(bytes, (int) Math.max(Math.min(2L * bytes.length, ARRAY_LENGTH_MAX), needed));
        }
    }

    /** Writes the lowest eight bits. */
    public ByteWriter u8(int value) {
        ensure(1);
        bytes[size++] = (byte) value;
        return this;
    }

    /** Writes one byte, 1 or 0. */
    public ByteWriter bool(boolean value) {
        return u8(value ? 1 : 0);
    }

    /** Writes the lowest sixteen bits. */
    public ByteWriter u16(int value) {
        ensure(2);
        bytes[size++] = (byte) (value >>> 8);
        bytes[size++] = (byte) value;
        return this;
    }

    /** Replaces the one byte at {@code index} by a {@link #varInt}, and moves the following bytes if that is longer. */
    public void patchVarInt(int index, int value) {
        int extra = varIntSize(value) - 1;
        if (extra > 0) {
            ensure(extra);
            System.arraycopy(bytes, index + 1, bytes, index + 1 + extra, size - index - 1);
            size += extra;
        }
        int end = size;
        size = index;
        varInt(value);
        size = end;
    }

    public ByteWriter i32(int value) {
        return u16(value >>> 16).u16(value);
    }

    public ByteWriter i64(long value) {
        return i32((int) (value >>> 32)).i32((int) value);
    }

    /** Writes a non-negative number, seven bits a byte, least significant first. */
    public ByteWriter varInt(int value) {
        return varLong(value & 0xFFFFFFFFL);
    }

    /** Writes a number of up to 64 bits, seven bits a byte, least significant first; 10 bytes at most. */
    public ByteWriter varLong(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            u8((int) (rest & 0x7F | 0x80));
            rest >>>= 7;
        }
        return u8((int) rest);
    }

    /** Returns how many bytes {@link #varInt} takes for this value. */
    public static int varIntSize(int value) {
        return value >>> 7 == 0 ? 1 : value >>> 14 == 0 ? 2 : value >>> 21 == 0 ? 3 : value >>> 28 == 0 ? 4 : 5;
    }

    public ByteWriter raw(byte[] source) {
        return raw(source, 0, source.length);
    }

    public ByteWriter raw(byte[] source, int offset, int length) {
        ensure(length);
        System.arraycopy(source, offset, bytes, size, length);
        size += length;
        return this;
    }

    /** Writes a length as {@link #varInt} and the bytes. */
    public ByteWriter blob(byte[] source) {
        return varInt(source.length).raw(source);
    }

    /**
     * Writes a message's payload like {@link #blob}. The writer of a {@link SplicedBytes} does not copy a large one.
     */
    ByteWriter payload(byte[] payload) {
        if (spliced == null || !spliced.splices(payload)) {
            return blob(payload);
        }
        spliced.addPayload(payload);
        return this;
    }

    /** Writes a string as UTF-8 with its length as {@link #varInt}. */
    public ByteWriter string(String value) {
        return blob(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a UTF-8 Encoded String of MQTT: two bytes of length first; 65,535 bytes at most. */
    public ByteWriter mqttString(String value) {
        int length = value.length();
        if (length > Utf8.BYTES_MAX) {
            throw new IllegalArgumentException("MQTT field exceeds 65535 bytes: " + length);
        }
        int start = size;
        u16(length).ensure(length);
        for (int i = 0; i < length; i++) {
            char c = value.charAt(i);
            if (c >= 0x80) {
                size = start;
                return mqttBinary(value.getBytes(StandardCharsets.UTF_8));
            }
            bytes[size++] = (byte) c;
        }
        return this;
    }

    /** Writes Binary Data of MQTT: two bytes of length first; 65,535 bytes at most. */
    public ByteWriter mqttBinary(byte[] value) {
        if (value.length > 0xFFFF) {
            throw new IllegalArgumentException("MQTT field exceeds 65535 bytes: " + value.length);
        }
        return u16(value.length).raw(value);
    }
}
