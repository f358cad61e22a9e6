package io.covey.storage;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.SplicedBytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file format of a log segment: a header followed by contiguous records. A position is a byte offset into the whole
 * log since the directory was created, including deleted segments. Each record's checksum covers its position, so stale
 * bytes in a reused disk block cannot pass as a record.
 */
public final class LogFormat {
    /** The version of the directory's format that this release writes, and the newest that it reads. */
    public static final int VERSION = 1;

    public static final int HEADER_BYTES = 32;
    public static final int RECORD_HEADER_BYTES = 10;

    /** The record type of a batch. The body has the partition, the replication step and the batch. */
    public static final int BATCH = 1;

    /**
     * The record type of a sync marker. All records before the position in its body were synced when it was written.
     */
    public static final int SYNCED = 2;

    /** The record type that marks a partition as no longer replicated by this node. */
    public static final int DROPPED = 3;

    /** The record type of a batch whose step omits the limits, which are those of the partition's previous record. */
    public static final int BATCH_WITH_SAME_LIMITS = 4;

    /** The record type that states that the chunks of a partition's earlier batches are synced. */
    public static final int CHUNKS_SYNCED = 5;

    /** The byte that fills preallocated space. It is not 0, so that zeroed blocks are still recognised as damage. */
    public static final byte PADDING = (byte) 0xFE;

    private static final long MAGIC = 0x434F_5645_594C_4F47L; // "COVEYLOG"
    private static final int RECORD_MAGIC = 0xC5;
    private static final int PIECE_BYTES = 64 << 10;
    private static final String PREFIX = "log-";
    private static final String SUFFIX = ".seg";

    private LogFormat() {}

    public static String name(long base) {
        return PREFIX + String.format("%016x", base) + SUFFIX;
    }

    /** Parses a segment's file name into its start position, or returns -1 if it is not a segment name. */
    public static long base(String name) {
        return hexBetween(name, PREFIX, SUFFIX);
    }

    public static long hexBetween(String name, String prefix, String suffix) {
        if (!name.startsWith(prefix)
                || !name.endsWith(suffix)
                || name.length() != prefix.length() + 16 + suffix.length()) {
            return -1;
        }
        try {
            return Long.parseLong(name, prefix.length(), prefix.length() + 16, 16);
        } catch (NumberFormatException otherwise) {
            return -1;
        }
    }

    /**
     * Returns the header of a segment.
     *
     * @param base the position at which the segment starts
     * @param before the position at which the previous segment's records end
     */
    public static byte[] header(long base, long before) {
        ByteWriter out =
                new ByteWriter(HEADER_BYTES).i64(MAGIC).i32(VERSION).i64(base).i64(before);
        return out.i32(crc(out.array(), 0, HEADER_BYTES - 4)).toByteArray();
    }

    /** Validates a segment's header, and returns a description of the problem, or null if it is valid. */
    public static @Nullable String validateHeader(byte[] segment, long base) {
        if (segment.length < HEADER_BYTES) {
            return "shorter than its header";
        }
        ByteReader in = new ByteReader(segment);
        if (in.i64() != MAGIC) {
            return "not a log segment";
        }
        int version = in.i32();
        if (version > VERSION) {
            throw new StorageException("log segment " + name(base) + " has format " + version
                    + ", this release reads up to " + VERSION + "; this data requires a newer release");
        }
        long written = in.i64();
        in.i64();
        if (in.i32() != crc(segment, 0, HEADER_BYTES - 4)) {
            return "its header fails its checksum";
        }
        return written == base ? null : "its header has the wrong position " + written;
    }

    /** Returns the end position of the previous segment's records, as stored in a valid header. */
    public static long before(byte[] segment) {
        return new ByteReader(segment, 20, 8).i64();
    }

    /** Writes the header of a record into {@code target}. */
    public static void putRecordHeader(byte[] target, int at, int kind, int bodyLength, int crc) {
        target[at] = (byte) RECORD_MAGIC;
        target[at + 1] = (byte) kind;
        putInt(target, at + 2, bodyLength);
        putInt(target, at + 6, crc);
    }

    private static void putInt(byte[] target, int at, int value) {
        target[at] = (byte) (value >>> 24);
        target[at + 1] = (byte) (value >>> 16);
        target[at + 2] = (byte) (value >>> 8);
        target[at + 3] = (byte) value;
    }

    private static int getInt(byte[] source, int at) {
        return source[at] << 24 | (source[at + 1] & 0xFF) << 16 | (source[at + 2] & 0xFF) << 8 | source[at + 3] & 0xFF;
    }

    /** Returns the checksum of a record at a position. */
    public static int recordCrc(int kind, long position, byte[] body, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(body, offset, length);
        return recordCrc(kind, position, crc);
    }

    /** Completes the checksum of a record at a position, given the checksum of its body so far. */
    public static int recordCrc(int kind, long position, CRC32C crc) {
        crc.update(kind);
        for (int shift = 0; shift < 64; shift += 8) {
            crc.update((int) (position >>> shift));
        }
        return (int) crc.getValue();
    }

    public static int crc(SplicedBytes bytes) {
        CRC32C crc = new CRC32C();
        bytes.writeTo(crc::update);
        return (int) crc.getValue();
    }

    public static int crc(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    /** Returns the length of a segment without its trailing padding, but at least {@code validBytes}. */
    public static int unpaddedLength(byte[] segment, int validBytes) {
        int length = segment.length;
        while (length > validBytes && segment[length - 1] == PADDING) {
            length--;
        }
        return length;
    }

    /**
     * Returns whether the segment ends with a partial header or record at this offset, as left by an interrupted write.
     *
     * @param length the segment's {@link #unpaddedLength}
     */
    public static boolean isUnfinished(byte[] segment, int offset, int length) {
        int left = length - offset;
        if (offset == 0) {
            return left < HEADER_BYTES;
        }
        if (left <= 0 || (segment[offset] & 0xFF) != RECORD_MAGIC) {
            return false;
        }
        return left < RECORD_HEADER_BYTES || getInt(segment, offset + 2) > left - RECORD_HEADER_BYTES;
    }

    /**
     * Verifies a segment's header and its records up to a position, without holding them in memory.
     *
     * @throws CorruptFileException at the first damage
     * @throws java.io.EOFException if the file is too short
     */
    public static void verify(DataInputStream in, long base, long end) throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        in.readFully(header);
        if (!Arrays.equals(header, header(base, before(header)))) {
            throw new CorruptFileException("its header is invalid");
        }
        byte[] piece = new byte[PIECE_BYTES];
        for (long position = base + HEADER_BYTES; position < end; ) {
            in.readFully(header, 0, RECORD_HEADER_BYTES);
            int length = getInt(header, 2);
            if ((header[0] & 0xFF) != RECORD_MAGIC
                    || length < 0
                    || length > end - position - RECORD_HEADER_BYTES
                    || getInt(header, 6) != recordCrc(header[1], position, crc(in, length, piece))) {
                throw new CorruptFileException("the record at position " + position + " is invalid");
            }
            position += RECORD_HEADER_BYTES + (long) length;
        }
    }

    /** Returns the checksum of a stream's next bytes, which are read through the given array. */
    public static CRC32C crc(DataInputStream in, int length, byte[] piece) throws IOException {
        CRC32C crc = new CRC32C();
        for (int left = length; left > 0; left -= piece.length) {
            int count = Math.min(left, piece.length);
            in.readFully(piece, 0, count);
            crc.update(piece, 0, count);
        }
        return crc;
    }

    /** Returns the body length of the record at this offset, or -1 if it is incomplete or fails its checksum. */
    public static int bodyLength(byte[] segment, int offset, long base) {
        if (segment.length - offset < RECORD_HEADER_BYTES || (segment[offset] & 0xFF) != RECORD_MAGIC) {
            return -1;
        }
        int length = getInt(segment, offset + 2);
        if (length < 0 || length > segment.length - offset - RECORD_HEADER_BYTES) {
            return -1;
        }
        int crc = recordCrc(segment[offset + 1], base + offset, segment, offset + RECORD_HEADER_BYTES, length);
        return crc == getInt(segment, offset + 6) ? length : -1;
    }
}
