package io.covey.storage;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.chunk.Chunk;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.log.BucketJournal;
import io.covey.storage.rocksdb.ChunkDatabase;
import io.covey.storage.rocksdb.ChunkDatabases;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * A journal without a log, whose syncs can fail and whose chunk writer can stall. It is in this package to construct a
 * {@link ChunkStore} that is congested by few bytes.
 */
public final class ChunkJournal implements BucketJournal, AutoCloseable {
    private final ChunkStore store;
    private final Semaphore disk = new Semaphore(1);
    private volatile boolean syncs = true;

    public ChunkJournal(Path directory, int partitions, long unwrittenBytesMax) {
        store = new ChunkStore(new Stalling(new RocksDatabases(directory)), partitions, false, unwrittenBytesMax);
    }

    /** Blocks the next write that opens a database, and with it all later writes. */
    public void stall() {
        disk.acquireUninterruptibly();
    }

    public void resume() {
        disk.release();
    }

    /** Sets the result of {@link #whenSynced}. */
    public void syncs(boolean succeed) {
        syncs = succeed;
    }

    @Override
    public boolean isEnabled() {
        return true;
    }

    @Override
    public boolean isWritable(int partition, Bucket bucket) {
        return true;
    }

    @Override
    public boolean appendBatch(int partition, Bucket bucket, ReplicationStep step, byte[] batch, int length) {
        return ensureWritten(partition, bucket);
    }

    @Override
    public boolean appendLargeBatch(int partition, Bucket bucket, ReplicationStep step, SplicedBytes batch) {
        return ensureWritten(partition, bucket);
    }

    @Override
    public boolean writeSnapshot(int partition, Bucket bucket) {
        return ensureWritten(partition, bucket);
    }

    @Override
    public boolean ensureWritten(int partition, Bucket bucket) {
        List<Chunk> chunks = bucket.takeChunks();
        if (!chunks.isEmpty()) {
            store.of(partition).add(chunks);
        }
        return true;
    }

    @Override
    public void forget(int partition) {}

    @Override
    public boolean flush() {
        return true;
    }

    @Override
    public void whenSynced(Consumer<Boolean> listener) {
        listener.accept(syncs);
    }

    @Override
    public ChunkStore chunks() {
        return store;
    }

    @Override
    public void close() {
        resume();
        store.close();
    }

    private final class Stalling implements ChunkDatabases {
        private final ChunkDatabases files;

        Stalling(ChunkDatabases files) {
            this.files = files;
        }

        @Override
        public void prepare() throws IOException {
            files.prepare();
        }

        @Override
        public List<String> list() throws IOException {
            return files.list();
        }

        @Override
        public ChunkDatabase open(String name, boolean readOnly) throws IOException {
            stall();
            resume();
            return files.open(name, readOnly);
        }

        @Override
        public long fileBytes(String name) throws IOException {
            return files.fileBytes(name);
        }

        @Override
        public void rename(String from, String to) throws IOException {
            files.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            files.delete(name);
        }
    }
}
