package io.covey.storage.chunk;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.ChunkSource;
import io.covey.storage.CorruptFileException;
import io.covey.storage.FileNames;
import io.covey.storage.rocksdb.BlobFiles;
import io.covey.storage.rocksdb.ChunkDatabase;
import io.covey.storage.rocksdb.ChunkDatabases;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chunks of one partition on this node. Thread-safe. A method blocks on the disk only if it says so.
 *
 * <p>A damaged database is set aside and replaced by an empty one, which makes the replica incomplete until its chunks
 * have been copied again. The damaged one stays readable meanwhile, since most of it is usually intact.
 */
public final class PartitionChunks implements ChunkSource {
    private static final String DAMAGED = ".damaged-";
    private static final String DELETED = ".deleted";

    /** Beyond this many damaged databases, the disk counts as failing. */
    private static final int DAMAGED_MAX = 3;

    /** How long {@link #hold} prevents deletions. */
    private static final long HOLD_NANOS = 60_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.PartitionChunks");

    private final int partition;
    private final String name;
    private final ChunkDatabases databases;
    private final ChunkStore store;
    private final ChunkInventory inventory = new ChunkInventory();
    private final List<Damaged> damaged = new CopyOnWriteArrayList<>();
    private final AtomicLong deletingWrites = new AtomicLong();

    /** Held while the database is written, opened, closed or renamed. */
    private final ReentrantLock files = new ReentrantLock();

    private volatile @Nullable ChunkDatabase database;
    private volatile long heldUntilNanos = System.nanoTime();

    /** How many of {@link #damaged} are to be deleted once the pending changes are written. */
    private volatile int obsoleteDamaged;

    private volatile boolean copiedSinceDamage;

    /** Whether {@link #database} may be written without reopening it. */
    private volatile boolean writable;

    /** A database that was set aside. It is null if it cannot be opened, and has no ranges if its index is lost. */
    private record Damaged(String name, @Nullable ChunkDatabase database, ChunkRanges ranges, BlobFiles blobs) {}

    PartitionChunks(int partition, ChunkDatabases databases, ChunkStore store) {
        this.partition = partition;
        this.name = "p" + partition;
        this.databases = databases;
        this.store = store;
    }

    /** Opens the partition's databases among these, without changing them. */
    void open(List<String> names) throws IOException {
        for (String each : names) {
            if (each.startsWith(name + DAMAGED)) {
                damaged.add(openDamaged(each));
            }
        }
        if (names.contains(name) && !databases.isBlank(name)) {
            try {
                ChunkDatabase opened = databases.open(name, true);
                database = opened;
                inventory.restore(opened.index());
            } catch (CorruptFileException corrupt) {
                setAside(database, corrupt);
            }
        }
    }

    public static boolean isDatabase(String name) {
        return name.matches("p[0-9]+");
    }

    /** Returns whether a database with this name is left over from an interrupted operation. */
    static boolean isLeftOver(String name) {
        return name.endsWith(DELETED) || name.startsWith(RocksDatabases.LIBRARY_PREFIX);
    }

    private Damaged openDamaged(String damagedName) throws IOException {
        ChunkDatabase opened = null;
        try {
            opened = databases.openDamaged(damagedName);
            return new Damaged(damagedName, opened, opened.index().ranges(), databases.blobs(damagedName));
        } catch (CorruptFileException corrupt) {
            LOG.warn("cannot open damaged queue files; name={} cause={}", damagedName, corrupt.getMessage());
            return new Damaged(damagedName, opened, new ChunkRanges(), databases.blobs(damagedName));
        }
    }

    /** Adds the chunks that a batch has spilled. They are written in the background. */
    public void add(List<Chunk> chunks) {
        inventory.addSpilled(chunks);
        store.countSpilled(chunks);
        store.wake();
    }

    /** Returns whether all chunks from {@link #add} are synced, so that their records in the log are not needed. */
    public boolean isSpillWritten() {
        return inventory.isSpillWritten();
    }

    /** Adds chunks from another source. They are written in the background. */
    void addCopies(List<Chunk> chunks) {
        copiedSinceDamage = true;
        inventory.addCopies(chunks);
        store.wake();
    }

    /** Returns whether all chunks from {@link #addCopies} are synced. Unlike spilled chunks, they are not in the log. */
    public boolean areCopiesWritten() {
        return inventory.areCopiesWritten();
    }

    /** Deletes chunks in the background. Returns false, and does nothing, during a {@link #hold}. */
    public boolean release(ChunkRanges garbage) {
        if (isHeld()) {
            return false;
        }
        inventory.release(garbage);
        store.wake();
        return true;
    }

    /** Deletes all chunks in the background. */
    public void releaseAll() {
        if (!isEmpty()) {
            inventory.release(inventory.unreferenced(new ChunkRanges()));
            obsoleteDamaged = damaged.size();
            store.wake();
        }
    }

    /** Prevents {@link #release} for a minute, so that a backup can read the chunks of an earlier state. */
    public void hold() {
        heldUntilNanos = System.nanoTime() + HOLD_NANOS;
    }

    private boolean isHeld() {
        return System.nanoTime() - heldUntilNanos < 0;
    }

    /** Returns the wanted positions that this node does not have intact. */
    public ChunkRanges lacking(ChunkRanges wanted) {
        return inventory.lacking(wanted);
    }

    /** Returns the wanted positions that not even a damaged database has. */
    public ChunkRanges absent(ChunkRanges wanted) {
        ChunkRanges absent = lacking(wanted);
        for (Damaged each : damaged) {
            absent = absent.minus(each.ranges);
            if (!absent.isEmpty()) {
                absent = absent.minus(each.blobs.ranges());
            }
        }
        return absent;
    }

    public boolean has(ChunkRange range) {
        return inventory.reach(range) >= range.to();
    }

    /** Returns the positions that this node has beyond the given ones. */
    public ChunkRanges unreferenced(ChunkRanges referenced) {
        return inventory.unreferenced(referenced);
    }

    /** Returns whether this node has no chunks of the partition, not even damaged ones. */
    public boolean isEmpty() {
        return inventory.isEmpty() && damaged.isEmpty();
    }

    /** Returns whether a damaged database is set aside. */
    public boolean hasDamaged() {
        return !damaged.isEmpty();
    }

    /** Returns a number that changes when chunks are copied or found damaged. */
    public long revision() {
        return inventory.revision();
    }

    /** Returns a number that changes when chunks have been deleted, so that {@link #compact} may free space. */
    public long deletions() {
        return deletingWrites.get();
    }

    public long sharedBytes() {
        return inventory.sharedBytes();
    }

    /** Returns the size of the chunks that are only in memory and in the log so far. */
    public long unwrittenBytes() {
        return inventory.unwrittenBytes();
    }

    /** Returns the open database, or null if there is none. Blocks while it is written or reopened. */
    @Nullable
    ChunkDatabase settledDatabase() {
        files.lock();
        try {
            return database;
        } finally {
            files.unlock();
        }
    }

    ChunkInventory inventory() {
        return inventory;
    }

    /**
     * Blocks on the disk. Damaged files are logged, and count as unavailable.
     *
     * @throws UncheckedIOException if the files cannot be read for another reason
     */
    @Override
    public List<Chunk> read(ChunkRange range, long bytesMax) {
        Chunk unwritten = inventory.findUnwritten(range);
        long reach = Math.min(range.to(), inventory.reach(range));
        if (reach > range.from()) {
            List<Chunk> chunks = unwritten != null
                    ? List.of(unwritten)
                    : readWritten(new ChunkRange(range.run(), range.from(), reach), bytesMax);
            if (!chunks.isEmpty()) {
                return chunks;
            }
        }
        return readDamaged(range, bytesMax);
    }

    private List<Chunk> readWritten(ChunkRange range, long bytesMax) {
        try {
            List<Chunk> chunks = store.read(database, range, bytesMax);
            if (!chunks.isEmpty()) {
                return chunks;
            }
        } catch (IOException failure) {
            LOG.debug("cannot read queue files, retrying; partition={} cause={}", partition, failure.toString());
        }
        files.lock(); // rules out that the database was being reopened, or the chunk being written
        try {
            return readExclusively(database, range, bytesMax);
        } catch (CorruptFileException corrupt) {
            trySetAside(database, corrupt);
            return List.of();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } finally {
            files.unlock();
        }
    }

    private List<Chunk> readExclusively(@Nullable ChunkDatabase current, ChunkRange range, long bytesMax)
            throws IOException {
        if (inventory.reach(range) == range.from()) {
            return List.of();
        }
        Chunk unwritten = inventory.findUnwritten(range);
        if (unwritten != null) {
            return List.of(unwritten);
        }
        if (current == null) {
            throw new IOException("the queue files of partition " + partition + " are not open");
        }
        List<Chunk> chunks = store.read(current, range, bytesMax);
        if (chunks.isEmpty()) {
            throw new CorruptFileException("the index has " + range + ", but the files do not");
        }
        return chunks;
    }

    private List<Chunk> readDamaged(ChunkRange range, long bytesMax) {
        for (Damaged each : damaged) {
            try {
                List<Chunk> chunks = store.read(each.database, range, bytesMax);
                if (!chunks.isEmpty()) {
                    return chunks;
                }
            } catch (IOException known) {
                LOG.debug("cannot read damaged queue files; name={} cause={}", each.name, known.toString());
            }
            Chunk unindexed = each.blobs.find(range);
            if (unindexed != null) {
                return List.of(unindexed);
            }
        }
        return List.of();
    }

    /** Writes the pending changes. Called by the store's thread only. */
    void write() throws IOException {
        files.lock();
        try {
            int obsolete = obsoleteDamaged;
            ChunkInventory.Write write = inventory.nextWrite();
            if (write != null) {
                write(write);
            }
            deleteObsolete(obsolete);
        } catch (CorruptFileException corrupt) {
            if (damaged.size() >= DAMAGED_MAX) {
                throw corrupt;
            }
            setAside(database, corrupt);
        } catch (IOException failure) {
            writable = false;
            throw failure;
        } finally {
            files.unlock();
        }
    }

    private void write(ChunkInventory.Write write) throws IOException {
        if (write.index().ranges().isEmpty()) {
            closeDatabase();
            delete(name);
        } else {
            long bytes = ChunkStore.sizeOf(write.added());
            store.spill(bytes, () -> openForWriting().write(write.deleted(), write.added(), write.index()));
        }
        inventory.written(write);
        deletingWrites.addAndGet(write.deleted().isEmpty() ? 0 : 1);
    }

    /** If the disk is too full for that, reopens the database for reading, so that consumers can still free space. */
    private ChunkDatabase openForWriting() throws IOException {
        ChunkDatabase current = database;
        if (current != null && writable) {
            return current;
        }
        closeDatabase();
        try {
            ChunkDatabase opened = databases.open(name, false);
            database = opened;
            writable = true;
            return opened;
        } catch (IOException failure) {
            if (current != null && !(failure instanceof CorruptFileException)) {
                database = databases.open(name, true);
            }
            throw failure;
        }
    }

    private void closeDatabase() {
        ChunkDatabase current = database;
        database = null;
        writable = false;
        if (current != null) {
            current.close();
        }
    }

    private void delete(String unused) throws IOException {
        databases.delete(name + DELETED);
        if (databases.list().contains(unused)) {
            databases.rename(unused, name + DELETED);
            databases.delete(name + DELETED);
        }
    }

    private void trySetAside(@Nullable ChunkDatabase found, CorruptFileException cause) {
        try {
            setAside(found, cause);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void setAside(@Nullable ChunkDatabase found, CorruptFileException cause) throws IOException {
        files.lock();
        try {
            if (found != database || store.isClosed()) {
                return; // another thread has already replaced it
            }
            store.reportDamage(partition, String.valueOf(cause.getMessage()));
            closeDatabase();
            String aside = name;
            if (!store.isReadOnly() && databases.list().contains(name)) {
                aside = name + DAMAGED + System.currentTimeMillis() + "-" + damaged.size();
                databases.rename(name, aside);
            }
            if (store.isReadOnly() || !aside.equals(name)) {
                damaged.add(openDamaged(aside));
            }
            inventory.forgetWritten();
            copiedSinceDamage = false;
            obsoleteDamaged = 0;
            store.wake();
        } finally {
            files.unlock();
        }
    }

    /**
     * Deletes the damaged databases in the background, except during a {@link #hold}.
     *
     * @param completeAtRevision the {@link #revision} at which nothing in them was needed; ignored if it is outdated
     */
    public void deleteDamaged(long completeAtRevision) {
        if (hasDamaged() && !isHeld() && files.tryLock()) {
            try {
                obsoleteDamaged = revision() == completeAtRevision ? damaged.size() : obsoleteDamaged;
            } finally {
                files.unlock();
            }
            store.wake();
        }
    }

    private void deleteObsolete(int count) throws IOException {
        for (int i = 0; i < count && !damaged.isEmpty(); i++) {
            Damaged oldest = damaged.get(0);
            if (oldest.database != null) {
                oldest.database.close();
            }
            discard(oldest.name);
            damaged.remove(0);
            obsoleteDamaged = 0;
        }
    }

    private void discard(String damagedName) throws IOException {
        // Without a copy since the damage, its messages were dropped, possibly by an earlier process.
        if (store.keepsDamaged() || !copiedSinceDamage) {
            String kept = damagedName.replace(DAMAGED, ".unreadable-") + FileNames.QUARANTINED;
            databases.rename(damagedName, kept);
            LOG.warn(
                    "damaged queue files are no longer used, but may hold dropped messages; path={}/{}. Delete them when you no longer need them",
                    databases,
                    kept);
        } else {
            delete(damagedName);
            LOG.info("deleted damaged queue files that are no longer needed; partition={}", partition);
        }
    }

    /**
     * Deletes the shared chunks that no chunk references any more. Blocks on the disk.
     *
     * @param garbage positions that are about to be released
     * @return the size of the shared chunks that only {@code garbage} references
     */
    public long releaseUnusedShared(ChunkRanges garbage) throws IOException {
        if (sharedBytes() == 0) {
            return 0;
        }
        // Unwritten chunks count too, or eviction would continue for as long as the disk lags. One may be seen twice.
        Map<ChunkRange, Long> unused = new HashMap<>();
        ChunkDatabase.SharedVisitor check = shared -> {
            if (inventory.releaseIfUnused(shared)) {
                unused.remove(shared.range());
            } else if (!inventory.holdsAny(shared.referrers().minus(garbage))) {
                unused.put(shared.range(), shared.bytes());
            }
        };
        for (Chunk chunk : inventory.unwrittenShared()) {
            check.visit(new ChunkDatabase.SharedChunk(chunk.range(), chunk.bytes().length, chunk.referrers()));
        }
        ChunkDatabase current = database;
        try {
            if (current != null) {
                current.forEachShared(check);
            }
        } catch (CorruptFileException corrupt) {
            setAside(current, corrupt);
        }
        store.wake();
        return unused.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Frees the space of deleted chunks until the files take about this size. Blocks, possibly for minutes.
     *
     * @throws IOException also if the disk has no space for the files that must be rewritten
     */
    public void compact(long targetBytes) throws IOException {
        long space = store.writableBytes();
        store.withSpace(Math.min(targetBytes, space / 4 * 3), () -> compact(targetBytes, space / 4 * 3));
    }

    private void compact(long targetBytes, long spaceBytes) throws IOException {
        ChunkDatabase current;
        files.lock();
        try {
            current = inventory.isEmpty() || store.isClosed() ? null : openForWriting();
        } catch (CorruptFileException corrupt) {
            setAside(database, corrupt);
            return;
        } finally {
            files.unlock();
        }
        try {
            if (current != null) {
                current.compact(targetBytes, spaceBytes);
            }
        } catch (CorruptFileException corrupt) {
            setAside(current, corrupt);
        } catch (IOException failure) {
            if (current == database) { // otherwise it was cancelled
                writable = false;
                throw failure;
            }
        }
    }

    /** Returns the size of the intact files. Lists a directory. */
    public long fileBytes() throws IOException {
        return inventory.isEmpty() ? 0 : databases.fileBytes(name);
    }

    void close() {
        files.lock();
        try {
            closeDatabase();
            for (Damaged each : damaged) {
                if (each.database != null) {
                    each.database.close();
                }
            }
        } finally {
            files.unlock();
        }
    }
}
