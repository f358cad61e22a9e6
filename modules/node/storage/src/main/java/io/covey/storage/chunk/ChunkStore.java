package io.covey.storage.chunk;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.storage.FileNames;
import io.covey.storage.StorageDamage;
import io.covey.storage.StorageEvents;
import io.covey.storage.disk.DiskActivity;
import io.covey.storage.disk.DiskReserve;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.rocksdb.ChunkDatabase;
import io.covey.storage.rocksdb.ChunkDatabases;
import io.covey.storage.rocksdb.RocksChunkDatabase;
import io.covey.storage.rocksdb.RocksDatabases;
import io.covey.storage.rocksdb.RocksLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queued messages that this node's buckets have spilled to disk. One thread writes them, and starts with the first
 * spill. A chunk stays in memory until it is synced, and a failed write is retried. Thread-safe.
 */
public final class ChunkStore implements ChunkSupplier, AutoCloseable {
    private static final long RETRY_MILLIS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.ChunkStore");

    private final ChunkDatabases databases;
    private final PartitionChunks[] partitions;
    private final boolean readOnly;
    private final long unwrittenBytesMax;
    private final List<StorageDamage> damage = new CopyOnWriteArrayList<>();
    private final Object lock = new Object();
    private final SpillRateLimit rate = new SpillRateLimit(System.nanoTime());
    private volatile StorageEvents events = StorageEvents.NONE;
    private volatile State state = State.UNUSED;

    private volatile boolean failing;
    private volatile String lastFailure = "";
    private volatile boolean closed;
    private volatile @Nullable DiskReserve reserve;
    private volatile DiskActivity activity = DiskActivity.UNOBSERVED;
    private volatile long spareBytes = Long.MAX_VALUE;
    private volatile boolean keepsDamaged;
    private volatile boolean replicated;
    private volatile LongSupplier loadLimit = () -> Long.MAX_VALUE;

    // Guarded by the lock.
    private @Nullable Thread writer;
    private boolean woken;
    private long failures;

    /** Whether the store can take chunks. */
    public enum State {
        /** The native library is not loaded yet; see {@link ChunkStore#prepare}. */
        UNUSED,
        READY,
        /** The native library cannot be loaded. */
        UNAVAILABLE
    }

    public ChunkStore(ChunkDatabases databases, int partitionCount, boolean readOnly, long unwrittenBytesMax) {
        this.databases = databases;
        this.readOnly = readOnly;
        this.unwrittenBytesMax = unwrittenBytesMax;
        this.partitions = new PartitionChunks[partitionCount];
        for (int i = 0; i < partitionCount; i++) {
            partitions[i] = new PartitionChunks(i, databases, this);
        }
    }

    /** Returns the empty store of a node without a data directory. */
    public static ChunkStore none(int partitionCount) {
        ChunkStore store = new ChunkStore(ChunkDatabases.NONE, partitionCount, true, Long.MAX_VALUE);
        store.state = State.UNAVAILABLE;
        return store;
    }

    /** Returns whether the distribution has RocksDB's native library for this platform. */
    public static boolean isSupported() {
        return RocksLibrary.isPackaged();
    }

    /**
     * Opens the existing databases.
     *
     * @param readOnly if true, added chunks stay in memory
     */
    public static ChunkStore open(ChunkDatabases databases, int partitionCount, boolean readOnly, StorageEvents events)
            throws IOException {
        ChunkStore store = new ChunkStore(
                databases, partitionCount, readOnly, Runtime.getRuntime().maxMemory() / 16);
        store.events = events;
        try {
            List<String> names = databases.list();
            for (String name : names) {
                if (!readOnly && PartitionChunks.isLeftOver(name)) {
                    databases.delete(name);
                }
            }
            for (PartitionChunks partition : store.partitions) {
                partition.open(names);
            }
        } catch (IOException | RuntimeException failure) {
            store.close();
            throw failure;
        }
        return store;
    }

    public PartitionChunks of(int partition) {
        return partitions[partition];
    }

    public int partitionCount() {
        return partitions.length;
    }

    public State state() {
        return state;
    }

    boolean isReadOnly() {
        return readOnly;
    }

    /** Loads the native library in the background, which changes the {@link #state}. */
    public void prepare() {
        wake();
    }

    /** Returns the size of all queue files. Lists their directories. */
    public long fileBytes() throws IOException {
        long bytes = 0;
        for (String name : databases.list()) {
            bytes += name.endsWith(FileNames.QUARANTINED) ? 0 : databases.fileBytes(name);
        }
        return bytes;
    }

    /** Lets writes use the reserve if it is on their volume, and sends later events to the listener. */
    public void begin(DiskReserve space, StorageEvents listener) throws IOException {
        reserve = databases.hasOwnVolume() ? null : space;
        activity = space.activity();
        events = listener;
    }

    /** @param untilFullBytes the space left until publishes are rejected; negative while they are */
    public void setSpace(long untilFullBytes, LongSupplier loadBytesMax) {
        spareBytes = untilFullBytes;
        loadLimit = loadBytesMax;
    }

    /** Returns whether the free space is below {@code StorageSettings.reserveBytes}. */
    public boolean isShortOfSpace() {
        return spareBytes < 0;
    }

    /** Returns the space left until publishes are rejected. It is unknown, and unlimited here, on a separate volume. */
    public long spareBytes() {
        return reserve == null ? Long.MAX_VALUE : spareBytes;
    }

    void countSpilled(List<Chunk> chunks) {
        rate.spilled(sizeOf(chunks), spareBytes(), System.nanoTime());
    }

    static long sizeOf(List<Chunk> chunks) {
        return chunks.stream().mapToLong(chunk -> chunk.bytes().length).sum();
    }

    /** Returns whether spills must wait, so that eviction and compaction can keep up with them. */
    public boolean exceedsRate() {
        return rate.isExceeded(System.nanoTime());
    }

    /**
     * Returns how many bytes may be loaded but unacknowledged, since a load writes its messages to the log again. It is
     * 0 while loads must wait for a log compaction. The call takes no lock.
     */
    public long loadBytesMax() {
        return loadLimit.getAsLong();
    }

    /** Returns how much space a write may use, including the reserve. */
    long writableBytes() throws IOException {
        DiskReserve space = reserve;
        return space == null ? Long.MAX_VALUE : space.lendableBytes();
    }

    /** Runs a write of about this size, with space from the reserve if the device is full. */
    void withSpace(long bytes, DiskReserve.RetryableWrite write) throws IOException {
        DiskReserve space = reserve;
        if (space == null) {
            write.run();
        } else {
            space.lend(bytes, write);
        }
    }

    /** Runs a write of chunks as a measured disk operation. A compaction is none: it takes minutes on a healthy disk. */
    void spill(long bytes, DiskReserve.RetryableWrite write) throws IOException {
        DiskActivity.Pending pending = activity.begin(DiskActivity.Kind.SPILL, bytes);
        try {
            withSpace(bytes, write);
        } finally {
            pending.end();
        }
    }

    /** Reads from a database as a measured disk operation. */
    List<Chunk> read(@Nullable ChunkDatabase from, ChunkRange range, long bytesMax) throws IOException {
        DiskActivity.Pending pending = activity.begin(DiskActivity.Kind.READ, 0);
        try {
            return from == null ? List.of() : from.read(range, bytesMax);
        } finally {
            pending.end();
        }
    }

    /** Reads a stored chunk and tests a separate volume, so that the caller can time the disk of an idle node. Blocks. */
    public void probe() throws IOException {
        databases.probeOwnVolume();
        // A random choice makes it less likely that the chunk is in the page cache.
        int first = ThreadLocalRandom.current().nextInt(partitions.length);
        List<ChunkRange> stored = List.of();
        for (int i = 0; i < partitions.length && stored.isEmpty(); i++) {
            int partition = (first + i) % partitions.length;
            stored = partitions[partition].unreferenced(new ChunkRanges()).first(1);
            try {
                var unused = fetch(partition, stored, 1);
            } catch (IOException failure) {
                // Unlike a slow read, a failed one delays no client, because other nodes supply the chunk.
                LOG.debug("the test read of queue files failed; partition={}", partition, failure);
            }
        }
    }

    public String lastFailure() {
        return lastFailure;
    }

    /** Returns whether the last write has failed. */
    public boolean isFailing() {
        return failing;
    }

    /**
     * Returns whether the disk has fallen behind.
     *
     * @param factor how many times the normal limit of unwritten chunks is tolerated
     */
    public boolean isCongested(int factor) {
        return unwrittenBytes() / factor >= unwrittenBytesMax;
    }

    /** Returns the size of the chunks that wait in memory for the disk. */
    public long unwrittenBytes() {
        long bytes = 0;
        for (PartitionChunks partition : partitions) {
            bytes += partition.unwrittenBytes();
        }
        return bytes;
    }

    /** Returns the heap that the unwritten chunks take, which is up to twice {@link #unwrittenBytes}. */
    public long unwrittenHeapBytes() {
        long bytes = 0;
        for (PartitionChunks partition : partitions) {
            bytes += partition.inventory().unwrittenHeapBytes();
        }
        return bytes;
    }

    @Override
    public List<Chunk> fetch(int partition, List<ChunkRange> ranges, long bytesMax) throws IOException {
        List<Chunk> found = new ArrayList<>();
        long bytes = 0;
        try {
            for (ChunkRange range : ranges) {
                for (long position = range.from(); position < range.to() && bytes < bytesMax; ) {
                    List<Chunk> chunks = partitions[partition].read(range.startingAt(position), bytesMax - bytes);
                    found.addAll(chunks);
                    bytes += sizeOf(chunks);
                    position = chunks.isEmpty()
                            ? range.to()
                            : chunks.get(chunks.size() - 1).range().to();
                }
            }
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
        return found;
    }

    @Override
    public void hold(int partition) {
        partitions[partition].hold();
    }

    /** Adds chunks, and waits for the disk if it has fallen behind. Returns false if it is failing or full. */
    public boolean addAndThrottle(int partition, List<Chunk> chunks) {
        if (isShortOfSpace()) {
            return false; // the reserve is for emptying the disk, and the source still has these chunks
        }
        partitions[partition].addCopies(chunks);
        return throttle(partition);
    }

    /** Adds the chunks of a batch that is replayed from the log, and waits for the disk if it has fallen behind. */
    public void addReplayed(int partition, List<Chunk> chunks) {
        partitions[partition].add(chunks);
        throttle(partition); // if the disk is failing, the chunks stay in memory and are retried
    }

    private boolean throttle(int partition) {
        for (int i = 0; i < partitions.length && !readOnly && isCongested(1); i++) {
            if (!awaitWritten((partition + i) % partitions.length)) {
                return false;
            }
        }
        return true;
    }

    /** Blocks until the partition's changes so far are synced. Returns false if a write fails first. */
    public boolean awaitWritten(int partition) {
        ChunkInventory inventory = partitions[partition].inventory();
        long changes = inventory.changes();
        synchronized (lock) {
            long failuresBefore = failures;
            try {
                while (inventory.writtenChanges() < changes) {
                    if (readOnly || closed || failing || failures > failuresBefore) {
                        return false;
                    }
                    lock.wait();
                }
            } catch (InterruptedException ending) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }

    void wake() {
        synchronized (lock) {
            woken = true;
            if (writer == null && !readOnly && !closed) {
                Thread thread = new Thread(this::run, "covey-spill-writer");
                thread.setDaemon(true);
                thread.start();
                writer = thread;
            }
            lock.notifyAll();
        }
    }

    private void run() {
        try {
            databases.prepare();
            state = State.READY;
        } catch (IOException failure) {
            state = State.UNAVAILABLE;
            events.failed("spill");
            LOG.error(
                    "cannot store queues on disk, so they are limited by mqtt.memory-limit until the next start;"
                            + " cause={}",
                    failure.getMessage());
        }
        try {
            while (awaitWork()) {
                writeAll();
            }
        } catch (RuntimeException | Error defect) {
            LOG.error("internal error while writing queued messages", defect);
            events.unusable("internal error while writing queued messages: " + defect);
        }
    }

    private boolean awaitWork() {
        synchronized (lock) {
            try {
                long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
                while (failing && !closed && deadline - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(lock, deadline - System.nanoTime());
                }
                while (!woken && !failing && !closed) {
                    lock.wait();
                }
            } catch (InterruptedException ending) {
                closed = true;
            }
            woken = false;
            return !closed;
        }
    }

    private void writeAll() {
        IOException failure = null;
        for (int i = 0; i < partitions.length && !closed; i++) {
            try {
                partitions[i].write();
            } catch (IOException cause) {
                failure = cause;
                lastFailure = NioDisk.reason(cause);
                events.failed("spill");
            }
            synchronized (lock) {
                failures += failure == null ? 0 : 1;
                lock.notifyAll();
            }
        }
        if (failure != null && !failing) {
            LOG.error(
                    "cannot write queued messages to disk, retrying; directory={} cause={}",
                    databases,
                    failure.getMessage());
        } else if (failure == null && failing) {
            LOG.info("queued messages are written to disk again; directory={}", databases);
        }
        failing = failure != null;
    }

    /** Returns whether chunks are waiting for a disk that fails, so that no new messages may be accepted. */
    public boolean isBlocked() {
        if (!failing) {
            return false;
        }
        for (PartitionChunks partition : partitions) {
            if (partition.unwrittenBytes() > 0) {
                return true;
            }
        }
        return false;
    }

    void reportDamage(int partition, String cause) {
        damage.add(new StorageDamage(RocksDatabases.DIRECTORY + "/p" + partition, cause, false));
        events.failed("corrupt");
        LOG.error(
                "queue files are damaged, copying what is intact here or on other nodes; partition={} cause={}",
                partition,
                cause);
    }

    public void reportDivergence() {
        events.failed("diverged");
    }

    /** Moves damaged databases to quarantine instead of deleting them, because unreadable messages will be dropped. */
    public void keepDamaged() {
        keepsDamaged = true;
    }

    /** Records that other nodes have replicas, from which a damaged database can be replaced. */
    public void markReplicated() {
        replicated = true;
    }

    public boolean isReplicated() {
        return replicated;
    }

    boolean keepsDamaged() {
        return keepsDamaged;
    }

    /** Returns how many file descriptors the databases of this many partitions may keep open. */
    public static long descriptorsMax(int partitionCount) {
        return (long) partitionCount * RocksChunkDatabase.OPEN_FILES_MAX;
    }

    /** Returns the damage found so far. */
    public List<StorageDamage> damage() {
        return damage;
    }

    /** Stops the thread and closes the files. Unwritten chunks are recovered from the log. */
    @Override
    public void close() {
        Thread running;
        synchronized (lock) {
            closed = true;
            running = writer;
            lock.notifyAll();
        }
        try {
            if (running != null) {
                running.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        for (PartitionChunks partition : partitions) {
            partition.close();
        }
    }

    boolean isClosed() {
        return closed;
    }
}
