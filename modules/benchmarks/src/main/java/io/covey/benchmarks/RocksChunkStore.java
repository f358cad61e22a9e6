package io.covey.benchmarks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Stores chunks in RocksDB, keyed by queue and index, without its write-ahead log or compression. */
final class RocksChunkStore implements ChunkStore {
    private static final int BATCH_BYTES = 1 << 20;
    private static final long MEMTABLE_BYTES = 32L << 20;
    private static final int BLOCK_BYTES = 32 << 10;

    static {
        RocksDB.loadLibrary();
    }

    private final Options options = new Options();
    private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
    private final WriteBatch batch = new WriteBatch();
    private final RocksDB database;
    private int batchBytes;

    /**
     * Opens or creates a store.
     *
     * @param blobBytesMin chunks of at least this size go to blob files, which compaction does not rewrite
     */
    RocksChunkStore(Path directory, CompactionStyle style, int blobBytesMin) throws IOException {
        options.setCreateIfMissing(true)
                .setCompactionStyle(style)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setWriteBufferSize(MEMTABLE_BYTES)
                .setEnableBlobFiles(true)
                .setMinBlobSize(blobBytesMin)
                .setTableFormatConfig(new BlockBasedTableConfig().setBlockSize(BLOCK_BYTES));
        try {
            database = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    private static byte[] key(int queue, int index) {
        return ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(queue)
                .putInt(index)
                .array();
    }

    @Override
    public void append(int queue, int index, byte[] chunk) throws IOException {
        try {
            batch.put(key(queue, index), chunk);
            batchBytes += chunk.length;
            if (batchBytes >= BATCH_BYTES) {
                writeBatch();
            }
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    private void writeBatch() throws RocksDBException {
        database.write(withoutLog, batch);
        batch.clear();
        batchBytes = 0;
    }

    @Override
    public void sync() throws IOException {
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            writeBatch();
            database.flush(wait);
            while (database.getLongProperty("rocksdb.num-running-compactions") > 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void read(int queue, Reader reader) throws IOException {
        try (Slice end = new Slice(key(queue + 1, 0));
                ReadOptions range = new ReadOptions().setIterateUpperBound(end).setFillCache(false);
                RocksIterator chunks = database.newIterator(range)) {
            chunks.seek(key(queue, 0));
            while (chunks.isValid() && reader.accept(chunks.value())) {
                chunks.next();
            }
            chunks.status();
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void delete(int queue) throws IOException {
        try {
            batch.deleteRange(key(queue, 0), key(queue + 1, 0));
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void reclaim() throws IOException {
        try (CompactRangeOptions all = new CompactRangeOptions()) {
            writeBatch();
            // Only now, because blob garbage collection makes every compaction rewrite blobs.
            database.setOptions(MutableColumnFamilyOptions.builder()
                    .setEnableBlobGarbageCollection(true)
                    .setBlobGarbageCollectionAgeCutoff(1.0)
                    .build());
            database.compactRange(database.getDefaultColumnFamily(), null, null, all);
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        database.close();
        batch.close();
        withoutLog.close();
        options.close();
    }
}
