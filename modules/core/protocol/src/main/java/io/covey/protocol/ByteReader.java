package io.covey.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@link ByteWriter} from cluster messages and disk. Not thread-safe.
 *
 * <p>Reading past the end throws {@link IndexOutOfBoundsException}, since such input indicates a bug or disk
 * corruption, not a client error.
 */
public final class ByteReader {
    private final byte[] bytes;
    private final int end;
    private int index;
    private @Nullable PayloadReader payloads;

    public ByteReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /** Creates a reader for {@code length} bytes starting at {@code offset}. */
    public ByteReader(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.index = offset;
        this.end = offset + length;
    }

    /** Decodes large payloads through {@code reader} from now on. Returns this. */
    public ByteReader with(PayloadReader reader) {
        payloads = reader;
        return this;
    }

    /** Returns a reader of the remaining bytes with its own position, and without a reader of large payloads. */
    public ByteReader duplicate() {
        return new ByteReader(bytes, index, remaining());
    }

    public int remaining() {
        return end - index;
    }

    /** Reads an unsigned byte. */
    public int u8() {
        if (index >= end) {
            throw new IndexOutOfBoundsException("unexpected end of input");
        }
        return bytes[index++] & 0xFF;
    }

    public boolean bool() {
        return u8() != 0;
    }

    /** Skips the next byte if it has this unsigned value, and returns whether it had. */
    public boolean skipIf(int value) {
        boolean found = u8() == value;
        index -= found ? 0 : 1;
        return found;
    }

    /** Reads an unsigned 16-bit integer. */
    public int u16() {
        return u8() << 8 | u8();
    }

    public int i32() {
        return u16() << 16 | u16();
    }

    public long i64() {
        return (long) i32() << 32 | i32() & 0xFFFFFFFFL;
    }

    /** Reads a number written by {@link ByteWriter#varInt}. */
    public int varInt() {
        return (int) varLong();
    }

    /** Reads a number written by {@link ByteWriter#varLong}. */
    public long varLong() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = u8();
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new IndexOutOfBoundsException("variable-length integer exceeds ten bytes");
    }

    /** Reads the next {@code length} bytes into a new array. */
    public byte[] raw(int length) {
        if (length < 0 || length > remaining()) {
            throw new IndexOutOfBoundsException("unexpected end of input");
        }
        byte[] result = Arrays.copyOfRange(bytes, index, index + length);
        index += length;
        return result;
    }

    /** Returns a copy of the last bytes that were read. */
    public byte[] previous(int length) {
        return Arrays.copyOfRange(bytes, index - length, index);
    }

    public void skip(int length) {
        if (length < 0 || length > remaining()) {
            throw new IndexOutOfBoundsException("unexpected end of input");
        }
        index += length;
    }

    /** Reads bytes written by {@link ByteWriter#blob}. */
    public byte[] blob() {
        return raw(varInt());
    }

    /** Reads a payload written by {@link ByteWriter#payload}. */
    byte[] payload() {
        int length = varInt();
        if (length >= 0 && length < Message.LARGE_PAYLOAD_BYTES) {
            return raw(length);
        }
        if (length > remaining()) {
            throw new IndexOutOfBoundsException("unexpected end of input");
        }
        if (payloads == null) {
            payloads = new PayloadReader(Arrays::copyOfRange);
        }
        if (length < 0) {
            return payloads.resolve(~length);
        }
        index += length;
        return payloads.read(bytes, index - length, index);
    }

    /** Reads a string written by {@link ByteWriter#string}. */
    public String string() {
        return string(varInt());
    }

    /** Reads a string written by {@link ByteWriter#mqttString}. */
    public String mqttString() {
        return string(u16());
    }

    private String string(int length) {
        if (length < 0 || length > remaining()) {
            throw new IndexOutOfBoundsException("unexpected end of input");
        }
        String result = new String(bytes, index, length, StandardCharsets.UTF_8);
        index += length;
        return result;
    }
}
