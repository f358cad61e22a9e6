package io.covey.storage.rocksdb;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.RunId;
import io.covey.storage.CorruptFileException;
import io.covey.storage.LogFormat;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the large chunks of a damaged database directly from RocksDB's blob files, in which each record has its key and
 * a checksum. A key identifies its content, so any intact record is correct. The first call reads all files.
 * Thread-safe.
 */
public final class BlobFiles {
    private static final int FILE_HEADER_BYTES = 30;

    /** The key's length, the value's length and an expiry time (8 bytes each), their checksum, and the body's. */
    private static final int RECORD_HEADER_BYTES = 32;

    private static final int HEADER_CRC_AT = 24;
    private static final int KEY_BYTES = RocksChunkDatabase.KEY_BYTES;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.BlobFiles");

    private final List<File> files;
    private final TreeMap<ChunkRange, Location> locations =
            new TreeMap<>(Comparator.comparing(ChunkRange::run).thenComparingLong(ChunkRange::to));
    private boolean scanned;

    private record Location(File file, long offset) {}

    BlobFiles(List<File> files) {
        this.files = files;
    }

    /** Returns the positions of the intact chunks. */
    public synchronized ChunkRanges ranges() {
        scanOnce();
        ChunkRanges ranges = new ChunkRanges();
        locations.keySet().forEach(ranges::add);
        return ranges;
    }

    /** Returns the intact chunk with the range's first position, or null. */
    public synchronized @Nullable Chunk find(ChunkRange range) {
        scanOnce();
        Map.Entry<ChunkRange, Location> next = locations.ceilingEntry(ChunkRange.at(range.run(), range.from()));
        if (next == null
                || !next.getKey().run().equals(range.run())
                || next.getKey().from() > range.from()) {
            return null;
        }
        try (RandomAccessFile in = new RandomAccessFile(next.getValue().file, "r")) {
            in.seek(next.getValue().offset);
            Chunk chunk = readRecord(in);
            return chunk == null ? null : chunk.startingAt(range.from());
        } catch (IOException failure) {
            LOG.warn("cannot read a queue file; file={} cause={}", next.getValue().file, failure.toString());
            return null;
        }
    }

    private void scanOnce() {
        if (!scanned) {
            files.forEach(this::scan);
            scanned = true;
        }
    }

    private void scan(File file) {
        try (RandomAccessFile in = new RandomAccessFile(file, "r")) {
            in.seek(FILE_HEADER_BYTES);
            // The footer has the size of a record header.
            for (long at = FILE_HEADER_BYTES; at + RECORD_HEADER_BYTES < in.length(); at = in.getFilePointer()) {
                Chunk chunk = readRecord(in);
                if (chunk != null) {
                    locations.put(chunk.range(), new Location(file, at));
                }
            }
        } catch (IOException failure) {
            LOG.warn("cannot read the rest of a queue file; file={} cause={}", file, failure.getMessage());
        }
    }

    /** Advances by one record. Returns null if its body is damaged or is not a chunk. */
    private static @Nullable Chunk readRecord(RandomAccessFile in) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RECORD_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        in.readFully(header.array());
        long keyBytes = header.getLong();
        long length = keyBytes + header.getLong();
        if (header.getInt(HEADER_CRC_AT) != maskedCrc(header.array(), HEADER_CRC_AT)
                || length > in.length() - in.getFilePointer()) {
            throw new CorruptFileException("invalid record before offset " + in.getFilePointer());
        }
        byte[] body = new byte[Math.toIntExact(length)];
        in.readFully(body);
        ByteBuffer key = ByteBuffer.wrap(body);
        if (header.getInt(HEADER_CRC_AT + Integer.BYTES) != maskedCrc(body, body.length)
                || keyBytes != KEY_BYTES
                || key.get() != RocksChunkDatabase.CHUNK) {
            return null;
        }
        return Chunk.of(
                new RunId(key.getLong(), key.getLong()),
                key.getLong(),
                Arrays.copyOfRange(body, KEY_BYTES, body.length));
    }

    /** Returns a CRC32C in the form in which RocksDB stores it. */
    private static int maskedCrc(byte[] bytes, int length) {
        return Integer.rotateRight(LogFormat.crc(bytes, 0, length), 15) + 0xA282_EAD8;
    }
}
