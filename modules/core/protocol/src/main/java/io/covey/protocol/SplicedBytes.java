package io.covey.protocol;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encoded bytes that point to their large payloads instead of containing a copy. A caller encodes through
 * {@link #writer()} and then streams the result with {@link #writeTo}. Not thread-safe.
 */
public final class SplicedBytes {
    /** A splice takes about 30 bytes itself, so it would save little on a shorter payload. */
    private static final int MEDIUM_PAYLOAD_BYTES = 256;

    private final ByteWriter writer;
    private final int splicedLengthMin;
    private final @Nullable PayloadReferences references;
    private final List<Splice> splices = new ArrayList<>(0);
    private long splicedBytes;
    private long mediumBytes;

    /** A payload that belongs before the writer's byte at this offset. */
    @SuppressWarnings("ArrayRecordComponent") // payloads are never modified
    private record Splice(int offset, byte[] payload) {}

    /** Receives the bytes piece by piece, in order. It must not modify them. */
    public interface Sink<E extends Exception> {
        void write(byte[] bytes, int offset, int length) throws E;
    }

    /** Creates an empty instance that encodes every payload in full. */
    public SplicedBytes(int capacity) {
        this(capacity, null);
    }

    /**
     * Creates an empty instance.
     *
     * @param references enables back-references for repeated payloads; null if the reader may not support them
     */
    public SplicedBytes(int capacity, @Nullable PayloadReferences references) {
        this(capacity, references, Message.LARGE_PAYLOAD_BYTES);
    }

    private SplicedBytes(int capacity, @Nullable PayloadReferences references, int splicedLengthMin) {
        this.writer = new ByteWriter(capacity, this);
        this.references = references;
        this.splicedLengthMin = splicedLengthMin;
    }

    /** Creates an empty instance that also points to medium payloads, because a copy of a full bucket may not fit. */
    public static SplicedBytes forSnapshot(int capacity, PayloadReferences references) {
        return new SplicedBytes(capacity, references, MEDIUM_PAYLOAD_BYTES);
    }

    /** Returns whether a snapshot points to this payload although it is not large. */
    public static boolean isMedium(byte[] payload) {
        return payload.length >= MEDIUM_PAYLOAD_BYTES && !Message.isLarge(payload);
    }

    boolean splices(byte[] payload) {
        return payload.length >= splicedLengthMin;
    }

    /** Returns the writer. Its size and array exclude the spliced payloads. */
    public ByteWriter writer() {
        return writer;
    }

    void addPayload(byte[] payload) {
        int index = references == null || !Message.isLarge(payload) ? -1 : references.referenceTo(payload);
        if (index >= 0) {
            writer.varInt(~index); // negative, so that it cannot be read as a length
        } else {
            append(writer.varInt(payload.length).size(), payload);
        }
    }

    private void append(int offset, byte[] payload) {
        splices.add(new Splice(offset, payload));
        if (Message.isLarge(payload)) {
            splicedBytes += payload.length;
        } else {
            mediumBytes += payload.length;
        }
    }

    /** Returns the total length of the large payloads, without back-references. */
    public long splicedBytes() {
        return splicedBytes;
    }

    /**
     * Returns the length of all bytes.
     *
     * @throws ArithmeticException if it exceeds 2 GiB
     */
    public int length() {
        return Math.toIntExact(writer.size() + splicedBytes + mediumBytes);
    }

    /** Passes all bytes to the sink. */
    public <E extends Exception> void writeTo(Sink<E> sink) throws E {
        int from = 0;
        for (int i = 0; i < splices.size(); i++) {
            Splice splice = splices.get(i);
            sink.write(writer.array(), from, splice.offset - from);
            sink.write(splice.payload, 0, splice.payload.length);
            from = splice.offset;
        }
        sink.write(writer.array(), from, writer.size() - from);
    }

    /** Returns a reader of all bytes. They must not change while it is in use. */
    public Cursor cursor() {
        return new Cursor();
    }

    /** Reads the bytes in order, in parts of any length. */
    public final class Cursor {
        private int inlineOffset;
        private int splice;
        private int payloadOffset;

        private Cursor() {}

        /**
         * Fills an array with the next bytes.
         *
         * @throws IndexOutOfBoundsException if fewer remain
         */
        public void read(byte[] target) {
            int filled = 0;
            while (filled < target.length) {
                int inlineEnd = splice < splices.size() ? splices.get(splice).offset : writer.size();
                int count;
                if (inlineOffset < inlineEnd) {
                    count = Math.min(inlineEnd - inlineOffset, target.length - filled);
                    System.arraycopy(writer.array(), inlineOffset, target, filled, count);
                    inlineOffset += count;
                } else {
                    byte[] payload = splices.get(splice).payload;
                    count = Math.min(payload.length - payloadOffset, target.length - filled);
                    System.arraycopy(payload, payloadOffset, target, filled, count);
                    payloadOffset += count;
                    if (payloadOffset == payload.length) {
                        splice++;
                        payloadOffset = 0;
                    }
                }
                filled += count;
            }
        }
    }

    /** Appends the bytes of another instance, which may be cleared afterwards. Its large payloads are not copied. */
    public void append(SplicedBytes other) {
        for (int i = 0; i < other.splices.size(); i++) {
            Splice splice = other.splices.get(i);
            append(writer.size() + splice.offset, splice.payload);
        }
        writer.raw(other.writer.array(), 0, other.writer.size());
    }

    /** Copies all bytes into one array. */
    public byte[] toByteArray() {
        ByteWriter all = new ByteWriter(length());
        writeTo(all::raw);
        return all.array();
    }

    /** Removes all bytes. Does not reset the back-references. */
    public SplicedBytes clear() {
        writer.clear();
        splices.clear();
        splicedBytes = 0;
        mediumBytes = 0;
        return this;
    }
}
