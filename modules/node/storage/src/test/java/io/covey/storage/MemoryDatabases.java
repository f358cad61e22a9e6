package io.covey.storage;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.RunId;
import io.covey.storage.rocksdb.ChunkDatabase;
import io.covey.storage.rocksdb.ChunkDatabases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The chunk databases of a {@link MemoryDisk}, guarded by its lock. Each step of a write is durable by itself, so a
 * crash or a failure can leave any prefix of a write.
 */
public final class MemoryDatabases implements ChunkDatabases {
    private static final int STEP_BYTES = 16;

    private final MemoryDisk disk;
    private final Map<String, Contents> contents = new TreeMap<>();
    private volatile Fault fault = Fault.NONE;
    private volatile Consumer<String> onOperation = name -> {};

    public enum Fault {
        NONE,
        SLOW,
        /** Writes block until another fault is set. */
        STALLED,
        FAILING,
        /** Writes fail after they have stored everything but the index. */
        FULL
    }

    private record Key(RunId run, long end) {}

    private static final class Contents {
        final TreeMap<Key, byte[]> chunks =
                new TreeMap<>(Comparator.comparing(Key::run).thenComparingLong(Key::end));
        ChunkDatabase.Index index = ChunkDatabase.Index.empty();
    }

    MemoryDatabases(MemoryDisk disk) {
        this.disk = disk;
    }

    /** Sets a task that runs inside each read, write and compaction, and receives its name. */
    public void onOperation(Consumer<String> task) {
        onOperation = task;
    }

    public void inject(Fault next) {
        fault = next;
    }

    /** The caller must hold the disk's lock. */
    void copyTo(MemoryDatabases next) {
        contents.forEach((name, original) -> {
            Contents copy = new Contents();
            copy.chunks.putAll(original.chunks);
            copy.index = original.index;
            next.contents.put(name, copy);
        });
    }

    @Override
    public void prepare() {}

    @Override
    public List<String> list() {
        synchronized (disk) {
            return List.copyOf(contents.keySet());
        }
    }

    @Override
    public ChunkDatabase open(String name, boolean readOnly) {
        synchronized (disk) {
            return new Database(contents.computeIfAbsent(name, created -> new Contents()), !readOnly);
        }
    }

    @Override
    public long fileBytes(String name) {
        synchronized (disk) {
            return contents.getOrDefault(name, new Contents()).chunks.values().stream()
                    .mapToLong(bytes -> bytes.length)
                    .sum();
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        step(0, () -> contents.put(to, Objects.requireNonNull(contents.remove(from))));
    }

    @Override
    public void delete(String name) throws IOException {
        step(0, () -> contents.remove(name));
    }

    private void step(int bytes, Runnable change) throws IOException {
        while (fault == Fault.STALLED) {
            LockSupport.parkNanos(200_000);
        }
        if (fault == Fault.SLOW) {
            LockSupport.parkNanos(200_000);
        } else if (fault == Fault.FAILING) {
            throw new IOException("Input/output error");
        }
        synchronized (disk) {
            disk.charge(bytes);
            change.run();
        }
    }

    private final class Database implements ChunkDatabase {
        private final Contents files;
        private boolean writable;
        private volatile boolean closed;

        Database(Contents files, boolean writable) {
            this.files = files;
            this.writable = writable;
        }

        @Override
        public Index index() {
            synchronized (disk) {
                return new Index(files.index.ranges().copy(), files.index.sharedBytes());
            }
        }

        @Override
        public void write(List<ChunkRange> deleted, List<Chunk> added, Index index) throws IOException {
            if (!writable || closed) {
                throw new AssertionError("the database must be reopened before it is written");
            }
            onOperation.accept("write");
            writable = false;
            for (ChunkRange range : deleted) {
                step(STEP_BYTES, () -> endingIn(range).clear());
            }
            for (Chunk chunk : added) {
                Key key = new Key(chunk.range().run(), chunk.range().to());
                step(chunk.bytes().length, () -> files.chunks.put(key, chunk.bytes()));
            }
            if (fault == Fault.FULL) {
                throw new IOException("No space left on device");
            }
            step(STEP_BYTES, () -> files.index = index);
            writable = true;
        }

        /** Finds no damage, since these chunks have no checksums. */
        @Override
        public long verify(Cursor cursor, long bytesMax) {
            cursor.markEnd();
            return 0;
        }

        @Override
        public boolean canReopen() {
            return true;
        }

        private Map<Key, byte[]> endingIn(ChunkRange range) {
            return files.chunks.subMap(
                    new Key(range.run(), range.from()), false, new Key(range.run(), range.to()), true);
        }

        /** Returns one chunk at a time, which the interface allows. */
        @Override
        public List<Chunk> read(ChunkRange range, long bytesMax) throws IOException {
            checkOpen();
            onOperation.accept("read");
            synchronized (disk) {
                return endingIn(new ChunkRange(range.run(), range.from(), Long.MAX_VALUE)).entrySet().stream()
                        .limit(1)
                        .map(Database::chunkOf)
                        .filter(chunk -> chunk.range().from() <= range.from())
                        .map(chunk -> chunk.startingAt(range.from()))
                        .toList();
            }
        }

        private static Chunk chunkOf(Map.Entry<Key, byte[]> entry) {
            return Chunk.of(entry.getKey().run(), entry.getKey().end(), entry.getValue());
        }

        @Override
        public void forEachShared(SharedVisitor visitor) throws IOException {
            checkOpen();
            List<Chunk> chunks = new ArrayList<>();
            synchronized (disk) {
                files.chunks.entrySet().forEach(entry -> chunks.add(chunkOf(entry)));
            }
            for (Chunk chunk : chunks) {
                if (chunk.range().run().isShared()) {
                    visitor.visit(new SharedChunk(chunk.range(), chunk.bytes().length, chunk.referrers()));
                }
            }
        }

        private void checkOpen() throws IOException {
            if (closed) {
                throw new ClosedException();
            }
        }

        @Override
        public void compact(long targetBytes, long spaceBytes) {
            onOperation.accept("compact");
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /** Thrown by a read that races with the closing of its database. */
    public static final class ClosedException extends IOException {
        private static final long serialVersionUID = 1;
    }
}
