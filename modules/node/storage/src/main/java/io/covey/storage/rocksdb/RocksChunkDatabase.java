package io.covey.storage.rocksdb;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.storage.CorruptFileException;
import io.covey.storage.DirectInput;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionOptionsUniversal;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

/**
 * A partition's chunks in RocksDB (ADR 0019). Each write fills one memtable and flushes it, so RocksDB's own log is not
 * needed. A chunk's key ends with the position after its last message, so a seek finds the chunk of any position.
 */
public final class RocksChunkDatabase implements ChunkDatabase {
    private static final int FORMAT = 1;
    static final byte CHUNK = 'c';
    private static final byte REFERRERS = 'r';
    private static final byte[] INDEX_KEY = {'i'};
    static final int KEY_BYTES = 1 + 3 * Long.BYTES;

    /** Larger than any write, so that a write becomes one file. */
    private static final long MEMTABLE_BYTES = 4L << 30;

    /** Chunks of this size go to blob files, which compaction does not rewrite. */
    private static final int BLOB_BYTES_MIN = 16 << 10;

    /** More sorted runs mean fewer rewrites, but one more disk read each when a queue is loaded. */
    private static final int SORTED_RUNS = 12;

    /** Gives all partitions together two compaction threads, so that a long {@link #compact} does not stall writes. */
    private static final int BACKGROUND_JOBS = 3;

    public static final int OPEN_FILES_MAX = 48;

    /** Below this size, all blob files are rewritten in one pass. Above it a quarter, to bound the extra space. */
    private static final long ONE_PASS_BYTES_MAX = 256L << 20;

    private static final int PASSES = 4;

    /** Shared by all partitions. The operating system's page cache does most of the caching. */
    private static final Cache BLOCKS = new LRUCache(8L << 20, 2);

    private static final long VERIFY_READ_BYTES = 256 << 10;

    private final Path path;
    private final Mode mode;
    private final Options options = options();
    private final CompactRangeOptions compaction = new CompactRangeOptions();
    private final RocksDB database;

    /** Held for reading by every call, because using a closed native handle crashes the process. */
    private final ReadWriteLock open = new ReentrantReadWriteLock();

    private boolean closed;

    private interface Call<T> {
        T run() throws RocksDBException, IOException;
    }

    enum Mode {
        WRITE,
        READ,
        /** Reads the latest state of which all files are left. */
        SALVAGE
    }

    RocksChunkDatabase(Path path, Mode mode) throws IOException {
        this.path = path;
        this.mode = mode;
        options.setBestEffortsRecovery(mode == Mode.SALVAGE);
        try {
            database = mode == Mode.WRITE
                    ? RocksDB.open(options, path.toString())
                    : RocksDB.openReadOnly(options, path.toString());
        } catch (RocksDBException failure) {
            compaction.close();
            options.close();
            throw mode == Mode.SALVAGE ? corrupt(failure) : translate(failure);
        }
    }

    private static Options options() {
        try (CompactionOptionsUniversal universal =
                new CompactionOptionsUniversal().setMinMergeWidth(4).setSizeRatio(50)) {
            return new Options()
                    .setCreateIfMissing(true)
                    .setMaxBackgroundJobs(BACKGROUND_JOBS)
                    .setCompactionStyle(CompactionStyle.UNIVERSAL)
                    .setCompactionOptionsUniversal(universal)
                    .setLevel0FileNumCompactionTrigger(SORTED_RUNS)
                    .setLevel0SlowdownWritesTrigger(3 * SORTED_RUNS)
                    .setLevel0StopWritesTrigger(3 * SORTED_RUNS)
                    .setTargetFileSizeBase(256L << 20)
                    .setCompressionType(CompressionType.NO_COMPRESSION)
                    .setWriteBufferSize(MEMTABLE_BYTES)
                    .setArenaBlockSize(1 << 20)
                    .setAvoidFlushDuringShutdown(true)
                    .setEnableBlobFiles(true)
                    .setMinBlobSize(BLOB_BYTES_MIN)
                    .setBlobFileSize(32L << 20)
                    .setTableFormatConfig(
                            new BlockBasedTableConfig().setBlockSize(16 << 10).setBlockCache(BLOCKS))
                    .setMaxOpenFiles(OPEN_FILES_MAX)
                    .setTableCacheNumshardbits(0)
                    .setMaxFileOpeningThreads(1)
                    .setAllowFAllocate(false)
                    .setMaxManifestFileSize(4L << 20)
                    .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
                    .setKeepLogFileNum(2)
                    .setStatsDumpPeriodSec(0)
                    .setStatsPersistPeriodSec(0);
        }
    }

    private <T> T call(Call<T> call) throws IOException {
        open.readLock().lock();
        try {
            if (closed) {
                throw new IOException(path + " is closed");
            }
            return call.run();
        } catch (RocksDBException failure) {
            throw translate(failure);
        } finally {
            open.readLock().unlock();
        }
    }

    private IOException translate(RocksDBException failure) {
        Status status = failure.getStatus();
        String message = String.valueOf(failure.getMessage());
        boolean damaged = status != null && status.getCode() == Status.Code.Corruption
                || message.contains("No such file")
                || message.contains("pread") && message.contains("Input/output error");
        return damaged ? corrupt(failure) : new IOException(message, failure);
    }

    private static CorruptFileException corrupt(RocksDBException failure) {
        CorruptFileException corrupt = new CorruptFileException(String.valueOf(failure.getMessage()));
        corrupt.initCause(failure);
        return corrupt;
    }

    private static byte[] key(byte kind, RunId run, long end) {
        return ByteBuffer.allocate(KEY_BYTES)
                .put(kind)
                .putLong(run.writer())
                .putLong(run.number())
                .putLong(end)
                .array();
    }

    @Override
    public Index index() throws IOException {
        byte[] bytes = call(() -> database.get(INDEX_KEY));
        if (bytes == null) {
            return Index.empty();
        }
        ByteReader in = new ByteReader(bytes);
        int format = in.u8();
        if (format > FORMAT) {
            throw new UnknownFormatException(path.toString(), format, FORMAT);
        }
        return new Index(ChunkRanges.read(in), in.varLong());
    }

    @Override
    public void write(List<ChunkRange> deleted, List<Chunk> added, Index index) throws IOException {
        ByteWriter encoded = new ByteWriter(1 << 10).u8(FORMAT);
        index.ranges().write(encoded);
        encoded.varLong(index.sharedBytes());
        call(() -> {
            try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                    FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
                for (ChunkRange range : deleted) {
                    delete(range, unlogged);
                }
                for (Chunk chunk : added) {
                    put(chunk, unlogged);
                }
                database.put(unlogged, INDEX_KEY, encoded.toByteArray());
                database.flush(flush);
            }
            return true;
        });
    }

    private void delete(ChunkRange range, WriteOptions unlogged) throws RocksDBException {
        RunId run = range.run();
        database.deleteRange(unlogged, key(CHUNK, run, range.from() + 1), key(CHUNK, run, range.to() + 1));
        if (run.isShared()) {
            database.deleteRange(unlogged, key(REFERRERS, run, range.from() + 1), key(REFERRERS, run, range.to() + 1));
        }
    }

    private void put(Chunk chunk, WriteOptions unlogged) throws RocksDBException {
        ChunkRange range = chunk.range();
        database.put(unlogged, key(CHUNK, range.run(), range.to()), chunk.bytes());
        if (range.run().isShared()) {
            ByteWriter referrers = new ByteWriter(64).varLong(chunk.bytes().length);
            chunk.referrers().write(referrers);
            database.put(unlogged, key(REFERRERS, range.run(), range.to()), referrers.toByteArray());
        }
    }

    @Override
    public List<Chunk> read(ChunkRange range, long bytesMax) throws IOException {
        RunId run = range.run();
        return call(() -> {
            List<Chunk> chunks = new ArrayList<>();
            try (Slice end = new Slice(key(CHUNK, run, Long.MAX_VALUE));
                    ReadOptions bounded = new ReadOptions().setIterateUpperBound(end);
                    RocksIterator iterator = database.newIterator(bounded)) {
                long position = range.from();
                long bytes = 0;
                for (iterator.seek(key(CHUNK, run, position + 1)); iterator.isValid(); iterator.next()) {
                    Chunk chunk = Chunk.of(run, rangeOf(iterator.key()).to(), iterator.value());
                    if (chunk.range().from() > position) {
                        break;
                    }
                    chunks.add(chunk.startingAt(position));
                    position = chunk.range().to();
                    bytes += chunk.bytes().length;
                    if (position >= range.to() || bytes >= bytesMax) {
                        break;
                    }
                }
                if (chunks.isEmpty()) { // a later failure is reported by the read that starts there
                    iterator.status();
                }
            }
            return chunks;
        });
    }

    /** Returns the last position of the chunk with this key. */
    private static ChunkRange rangeOf(byte[] key) {
        ByteBuffer fields = ByteBuffer.wrap(key, 1, KEY_BYTES - 1);
        return ChunkRange.at(new RunId(fields.getLong(), fields.getLong()), fields.getLong() - 1);
    }

    @Override
    public void forEachShared(SharedVisitor visitor) throws IOException {
        call(() -> {
            try (ReadOptions uncached = new ReadOptions().setFillCache(false);
                    RocksIterator iterator = database.newIterator(uncached)) {
                for (iterator.seek(new byte[] {REFERRERS}); iterator.isValid(); iterator.next()) {
                    ByteReader in = new ByteReader(iterator.value());
                    visitor.visit(new SharedChunk(rangeOf(iterator.key()), in.varLong(), ChunkRanges.read(in)));
                }
                iterator.status();
            }
            return true;
        });
    }

    @Override
    public long verify(Cursor cursor, long bytesMax) throws IOException {
        return withSecondInstance(DirectInput.isSupported(path.resolve("CURRENT")), second -> {
            try (ReadOptions ahead = new ReadOptions().setReadaheadSize(VERIFY_READ_BYTES);
                    RocksIterator iterator = second.newIterator(ahead)) {
                long bytes = 0;
                byte[] firstByte = new byte[1]; // RocksDB verifies the whole value, so it need not be copied
                for (iterator.seek(cursor.key); iterator.isValid() && bytes < bytesMax; iterator.next()) {
                    bytes += KEY_BYTES + (long) iterator.value(firstByte);
                }
                iterator.status();
                if (iterator.isValid()) {
                    cursor.key = iterator.key();
                } else {
                    cursor.markEnd();
                }
                return bytes;
            }
        });
    }

    @Override
    public boolean canReopen() throws IOException {
        try {
            var unused = withSecondInstance(false, second -> second.get(INDEX_KEY) != null);
            return true;
        } catch (CorruptFileException corrupt) {
            return false;
        }
    }

    private interface Inspection<T> {
        T run(RocksDB second) throws RocksDBException;
    }

    /** Opens the files again, read-only, because this instance has cached their manifest, indexes and some blocks. */
    private <T> T withSecondInstance(boolean direct, Inspection<T> inspection) throws IOException {
        return call(() -> {
            if (mode == Mode.WRITE) {
                database.disableFileDeletions(); // a file that a compaction deletes would count as missing
            }
            try (Options uncached = options();
                    RocksDB second = RocksDB.openReadOnly(
                            uncached.setUseDirectReads(direct)
                                    .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true)),
                            path.toString())) {
                return inspection.run(second);
            } finally {
                if (mode == Mode.WRITE) {
                    database.enableFileDeletions();
                }
            }
        });
    }

    /** Starts with a plain compaction, which deletes the blob files of a consumed queue without rewriting others. */
    @Override
    public void compact(long targetBytes, long spaceBytes) throws IOException {
        requireSpace(Math.min(targetBytes, RocksDatabases.fileBytes(path, ".sst")), spaceBytes);
        compactAll(0);
        long startBytes = RocksDatabases.fileBytes(path, "");
        for (int left = RocksDatabases.blobFiles(path).size(); left > 0; ) {
            long bytes = RocksDatabases.fileBytes(path, "");
            long blobBytes = RocksDatabases.fileBytes(path, ".blob");
            if (bytes <= targetBytes || blobBytes < bytes - targetBytes) {
                return;
            }
            long space = spaceBytes + startBytes - bytes;
            long passBytes = blobBytes <= ONE_PASS_BYTES_MAX ? blobBytes : blobBytes / PASSES;
            List<File> blobs = RocksDatabases.blobFiles(path);
            if (targetBytes > space) {
                requireSpace(bytes - blobBytes + blobs.get(0).length(), space);
                passBytes = Math.min(passBytes, space - (bytes - blobBytes));
            }
            int count = Math.min(left, countWithin(blobs, passBytes));
            compactAll(Math.min(1, (count + 0.5) / blobs.size())); // RocksDB rounds the number of files down
            left -= count;
        }
    }

    private static void requireSpace(long bytes, long spaceBytes) throws IOException {
        if (bytes > spaceBytes) {
            throw new IOException("the disk has no space to rewrite " + bytes + " bytes");
        }
    }

    /** Returns how many of the first files fit into this size, but at least 1. */
    private static int countWithin(List<File> files, long bytesMax) {
        int count = 0;
        long bytes = 0;
        for (File file : files) {
            bytes += file.length();
            count += bytes <= bytesMax ? 1 : 0;
        }
        return Math.max(1, count);
    }

    /** @param blobShare the fraction of the blob files to rewrite, starting with the oldest */
    private void compactAll(double blobShare) throws IOException {
        call(() -> {
            collectBlobs(blobShare);
            try {
                database.compactRange(database.getDefaultColumnFamily(), null, null, compaction);
            } finally {
                collectBlobs(0); // or every automatic compaction would rewrite blobs too
            }
            return true;
        });
    }

    private void collectBlobs(double share) throws RocksDBException {
        database.setOptions(MutableColumnFamilyOptions.builder()
                .setEnableBlobGarbageCollection(share > 0)
                .setBlobGarbageCollectionAgeCutoff(share)
                .build());
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        compaction.setCanceled(true);
        open.writeLock().lock();
        try {
            closed = true;
            database.close();
            compaction.close();
            options.close();
        } finally {
            open.writeLock().unlock();
        }
    }
}
