package io.covey.storage.backup;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.storage.LogFormat;
import io.covey.storage.StorageException;
import io.covey.storage.chunk.ChunkCodec;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** Reads and verifies a {@link BackupFile} in one pass, with one bucket in memory at a time. */
final class BackupReader {
    /** The upper bound of {@code cluster.partitions}. */
    private static final int PARTITIONS_MAX = 4096;

    private static final short GZIP = 0x1F8B;
    private static final short XZ = (short) 0xFD37;
    private static final short ZSTD = 0x28B5;

    private final DataInputStream in;
    private final String name;

    /** Receives the parts of a backup. A later part may still turn out to be invalid. */
    interface Sink {
        void head(int format, int partitions, int buckets) throws IOException;

        void bucket(int partition, Bucket bucket, byte[] bytes) throws IOException;

        /** Receives chunks of the last bucket. If it has any, the last call has none. */
        void chunks(int partition, List<Chunk> chunks) throws IOException;
    }

    /**
     * Creates a reader.
     *
     * @param name the name of the source in error messages
     */
    BackupReader(InputStream in, String name) {
        this.in = new DataInputStream(in);
        this.name = name;
    }

    /**
     * Reads the source to its end.
     *
     * @throws StorageException if the source is not exactly one valid backup
     */
    BackupContents readTo(Sink sink) throws IOException {
        try {
            int format = readFormat();
            int partitions = in.readInt();
            int buckets = in.readInt();
            if (format < 1 || partitions < 1 || partitions > PARTITIONS_MAX || buckets < 0 || buckets > partitions) {
                throw new StorageException(name + " has a corrupt header");
            }
            sink.head(format, partitions, buckets);
            BackupContents contents = BackupContents.empty(partitions);
            BitSet seen = new BitSet(partitions);
            for (int i = 0; i < buckets; i++) {
                int partition = in.readInt();
                if (partition < 0 || partition >= partitions || seen.get(partition)) {
                    throw new StorageException(name + " is corrupt: unexpected partition " + partition);
                }
                seen.set(partition);
                contents = contents.plus(readBucket(partition, sink));
            }
            if (in.read() >= 0) {
                throw new StorageException(name + " is corrupt: it has data after the last partition");
            }
            return contents;
        } catch (EOFException truncated) {
            throw new StorageException(name + " is truncated", truncated);
        }
    }

    private int readFormat() throws IOException {
        ByteBuffer magic = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(Long.BYTES), Long.BYTES));
        if (magic.getLong(0) != BackupFile.MAGIC) {
            short start = magic.getShort(0);
            boolean compressed = start == GZIP || start == XZ || start == ZSTD;
            throw new StorageException(name + " is not a backup" + (compressed ? "; decompress it first" : ""));
        }
        int format = in.readInt();
        if (format > LogFormat.VERSION) {
            throw new StorageException(name + " has format " + format + ", this release reads up to "
                    + LogFormat.VERSION + "; use the newer release");
        }
        return format;
    }

    private Bucket readBucket(int partition, Sink sink) throws IOException {
        byte[] bytes = readChecked(partition);
        Bucket bucket = decode(partition, bytes);
        sink.bucket(partition, bucket, bytes);
        ChunkRanges referenced = bucket.spilled().referenced();
        if (!referenced.isEmpty()
                && !referenced.minus(readChunks(partition, sink)).isEmpty()) {
            throw new StorageException(name + " lacks queued messages of partition " + partition);
        }
        return bucket;
    }

    /** Returns the positions for which the backup has a chunk and its shared chunks. */
    private ChunkRanges readChunks(int partition, Sink sink) throws IOException {
        ChunkRanges found = new ChunkRanges();
        List<Chunk> chunks;
        do {
            chunks = ChunkCodec.decodeBody(new ByteReader(readChecked(partition)));
            for (Chunk chunk : chunks) {
                if (chunk.dependencies().stream().allMatch(found::covers)) {
                    found.add(chunk.range());
                }
            }
            sink.chunks(partition, chunks);
        } while (!chunks.isEmpty());
        return found;
    }

    private byte[] readChecked(int partition) throws IOException {
        int length = in.readInt();
        int crc = in.readInt();
        if (length < 1) { // a zeroed block would pass as an empty body with a valid checksum
            throw new StorageException(name + " is corrupt at partition " + partition);
        }
        byte[] bytes = in.readNBytes(length); // grows with the data, so a corrupt length allocates nothing
        if (bytes.length < length) {
            throw new EOFException();
        }
        if (crc != LogFormat.crc(bytes, 0, length)) {
            throw new StorageException(name + " fails its checksum at partition " + partition);
        }
        return bytes;
    }

    private Bucket decode(int partition, byte[] bytes) {
        try {
            return Bucket.restore(new ByteReader(bytes), BucketLimits.DEFAULT);
        } catch (UnknownFormatException newer) {
            throw new StorageException(name + ": " + newer.getMessage() + "; use the newer release", newer);
        } catch (RuntimeException invalid) {
            throw new StorageException(name + " is corrupt at partition " + partition + ": " + invalid, invalid);
        }
    }
}
