package io.covey.storage.format;

import io.covey.bucket.model.BucketVersion;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.CorruptFileException;
import io.covey.storage.FileNames;
import io.covey.storage.LogFormat;
import io.covey.storage.StorageException;
import io.covey.storage.disk.Disk;
import java.io.DataInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot file of one bucket. Its name contains the partition and the log position from which recovery replays the
 * partition's records.
 *
 * @param partition the bucket's partition
 * @param position the log position at which the snapshot was taken
 * @param synced whether the file was synced, as shown by its suffix; otherwise a power loss may have damaged it
 */
public record SnapshotFile(int partition, long position, boolean synced) {
    private static final long MAGIC = 0x434F_5645_5953_4E50L; // "COVEYSNP"
    private static final int HEADER_BYTES = 52;
    private static final int LENGTH_AT = 40;
    private static final int BUFFER_BYTES = 64 << 10;

    private static final String SUFFIX = ".snap";
    private static final String UNSYNCED_SUFFIX = ".new";

    public String name() {
        return "p" + String.format("%05d", partition) + "-" + String.format("%016x", position)
                + (synced ? SUFFIX : UNSYNCED_SUFFIX);
    }

    /** Renames the file to mark it as synced. */
    public SnapshotFile nowSynced(Disk disk) throws IOException {
        SnapshotFile named = new SnapshotFile(partition, position, true);
        disk.rename(name(), named.name());
        return named;
    }

    /** Parses a file name, or returns null if it is not the name of a snapshot. */
    public static @Nullable SnapshotFile of(String name) {
        if (name.length() < 7 || name.charAt(0) != 'p' || name.charAt(6) != '-') {
            return null;
        }
        String prefix = name.substring(0, 7);
        boolean unsynced = name.endsWith(UNSYNCED_SUFFIX);
        long position = LogFormat.hexBetween(name, prefix, unsynced ? UNSYNCED_SUFFIX : SUFFIX);
        try {
            return position < 0 ? null : new SnapshotFile(Integer.parseInt(name, 1, 6, 10), position, !unsynced);
        } catch (NumberFormatException otherwise) {
            return null;
        }
    }

    /** Writes the file atomically, and syncs it if {@link #synced} is true. */
    public void write(Disk disk, BucketVersion version, byte[] bucket, int length) throws IOException {
        write(disk, version, length, LogFormat.crc(bucket, 0, length), out -> out.write(bucket, 0, length));
    }

    /** Writes the file atomically from a received snapshot, and syncs it if {@link #synced} is true. */
    public void write(Disk disk, EncodedSnapshot bucket) throws IOException {
        write(
                disk,
                bucket.version().version(),
                bucket.length(),
                LogFormat.crc(bucket.array(), bucket.offset(), bucket.length()),
                out -> out.write(bucket.array(), bucket.offset(), bucket.length()));
    }

    /** Writes the file atomically without copying large payloads, and syncs it if {@link #synced} is true. */
    public void write(Disk disk, BucketVersion version, SplicedBytes bucket) throws IOException {
        write(disk, version, bucket.length(), LogFormat.crc(bucket), out -> writeBuffered(bucket, out));
    }

    /** Joins short pieces, which would otherwise take two system calls for each message. */
    private static void writeBuffered(SplicedBytes bucket, Disk.Output out) throws IOException {
        ByteWriter buffer = new ByteWriter(Math.min(BUFFER_BYTES, bucket.length()));
        bucket.writeTo((bytes, offset, length) -> {
            if (length > BUFFER_BYTES - buffer.size()) {
                out.write(buffer.array(), 0, buffer.size());
                buffer.clear();
            }
            if (length > BUFFER_BYTES) {
                out.write(bytes, offset, length);
            } else {
                buffer.raw(bytes, offset, length);
            }
        });
        out.write(buffer.array(), 0, buffer.size());
    }

    private interface Body {
        void writeTo(Disk.Output out) throws IOException;
    }

    private void write(Disk disk, BucketVersion version, int length, int crc, Body body) throws IOException {
        String unfinished = name() + FileNames.UNFINISHED;
        ByteWriter header = new ByteWriter(HEADER_BYTES)
                .i64(MAGIC)
                .i32(LogFormat.VERSION)
                .i32(partition)
                .i64(position)
                .i64(version.generation())
                .i64(version.number())
                .i32(length);
        header.i32(crc).i32(LogFormat.crc(header.array(), 0, header.size()));
        try (Disk.Output out = disk.create(unfinished)) {
            out.write(header.array(), 0, header.size());
            body.writeTo(out);
            if (synced) {
                out.force();
            }
        } catch (IOException failure) {
            deleteAfter(failure, disk, unfinished);
            throw failure;
        }
        disk.rename(unfinished, name());
        if (synced) {
            disk.forceDirectory();
        }
    }

    /** Returns the length of a file for a bucket with this many bytes. */
    public long bytes(int length) {
        return HEADER_BYTES + (long) length;
    }

    private static void deleteAfter(IOException failure, Disk disk, String unfinished) {
        try {
            disk.delete(unfinished);
        } catch (IOException second) {
            failure.addSuppressed(second);
        }
    }

    /**
     * Verifies the file's checksums without holding it in memory.
     *
     * @throws CorruptFileException if the file is damaged
     * @throws java.io.EOFException if it is too short
     */
    public static void verify(DataInputStream in) throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        in.readFully(header);
        ByteReader fields = new ByteReader(header, LENGTH_AT, HEADER_BYTES - LENGTH_AT);
        int length = fields.i32();
        int crc = fields.i32();
        if (fields.i32() != LogFormat.crc(header, 0, HEADER_BYTES - 4)) {
            throw new CorruptFileException("its header fails its checksum");
        }
        if (crc != (int) LogFormat.crc(in, length, new byte[BUFFER_BYTES]).getValue() || in.read() >= 0) {
            throw new CorruptFileException("it fails its checksum");
        }
    }

    /**
     * Reads the bucket's bytes.
     *
     * @throws CorruptFileException if the file is damaged
     * @throws StorageException if a newer release wrote the file
     */
    public ByteReader read(Disk disk) throws IOException {
        byte[] file = disk.read(name());
        if (file.length < HEADER_BYTES) {
            throw new CorruptFileException(name() + " is shorter than its header");
        }
        ByteReader in = new ByteReader(file);
        if (in.i64() != MAGIC) {
            throw new CorruptFileException(name() + " is not a snapshot");
        }
        int format = in.i32();
        if (format > LogFormat.VERSION) {
            throw new StorageException("snapshot " + name() + " has format " + format + ", this release reads up to "
                    + LogFormat.VERSION + "; this data requires a newer release");
        }
        int namedPartition = in.i32();
        boolean named = namedPartition == partition && in.i64() == position;
        // Skip the bucket version in the header. It is only for debugging, since the bucket contains it too.
        in = new ByteReader(file, LENGTH_AT, HEADER_BYTES - LENGTH_AT);
        int length = in.i32();
        int crc = in.i32();
        if (in.i32() != LogFormat.crc(file, 0, HEADER_BYTES - 4) || !named) {
            throw new CorruptFileException(name() + " fails its header's checksum");
        }
        if (length != file.length - HEADER_BYTES) {
            throw new CorruptFileException(
                    name() + " has " + (file.length - HEADER_BYTES) + " bytes, expected " + length);
        }
        if (crc != LogFormat.crc(file, HEADER_BYTES, length)) {
            throw new CorruptFileException(name() + " fails its checksum");
        }
        return new ByteReader(file, HEADER_BYTES, length).with(PayloadPool.payloadReader());
    }
}
