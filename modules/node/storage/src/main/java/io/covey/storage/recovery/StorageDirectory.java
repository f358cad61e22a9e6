package io.covey.storage.recovery;

import io.covey.bucket.Bucket;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.storage.Durability;
import io.covey.storage.FileNames;
import io.covey.storage.LogFormat;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageDamage;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageException;
import io.covey.storage.StorageSettings;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.PartitionChunks;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskReserve;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.disk.PageCacheState;
import io.covey.storage.format.FileManifest;
import io.covey.storage.format.NodeIdentity;
import io.covey.storage.format.SnapshotFile;
import io.covey.storage.format.UnsyncedWrites;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.log.LogPadding;
import io.covey.storage.log.PartitionFiles;
import io.covey.storage.log.SegmentLog;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory in which a node stores its buckets. The startup thread calls {@link #open}, {@link #recover} and
 * {@link #begin}, once each and in this order. If the directory is unusable, they throw a {@link StorageException} with
 * a one-line message for the operator.
 */
public final class StorageDirectory {
    /** An upper bound on the size of the {@link NodeIdentity} file. */
    private static final int IDENTITY_BYTES = 1 << 10;

    /** An upper bound on the size of the native library, which is extracted while it is loaded. */
    private static final long LIBRARY_BYTES = 24L << 20;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.StorageDirectory");

    private final Disk disk;
    private final String bootId;
    private final boolean isNew;
    private volatile NodeIdentity identity;
    private volatile int recoveredFormat;
    private @Nullable Recovery recovery;
    private volatile @Nullable ChunkStore chunks;

    /** Null until {@link #begin}. */
    private volatile @Nullable DiskReserve reserve;

    /** What {@link NodeIdentity#unsynced} is at this run's durability, unless earlier writes were lost. */
    private volatile UnsyncedWrites whileRunning = UnsyncedWrites.NONE;

    /** Guarded by {@code this}. */
    private boolean closed;

    private StorageDirectory(Disk disk, boolean isNew, NodeIdentity identity) {
        this.disk = disk;
        this.bootId = disk.bootId();
        this.isNew = isNew;
        this.identity = identity;
    }

    /**
     * Locks the directory and checks that it belongs to this node. A new directory is marked as this node's.
     *
     * @param cluster the cluster's name, or the empty string for a node without a cluster
     * @throws StorageException if the directory cannot be written, is in use, or belongs to another node or a newer
     *     release
     */
    public static StorageDirectory open(Path directory, String node, String cluster, int partitions) {
        return open(NioDisk.open(directory), node, cluster, partitions);
    }

    public static StorageDirectory open(Disk disk, String node, String cluster, int partitions) {
        try {
            boolean isNew = !disk.list().contains(NodeIdentity.FILE);
            return new StorageDirectory(disk, isNew, identify(disk, new NodeIdentity(node, cluster, partitions)));
        } catch (IOException failure) {
            close(disk, failure);
            throw new StorageException(
                    "storage.directory: cannot use " + disk + ": " + NioDisk.reason(failure), failure);
        } catch (StorageException refused) {
            close(disk, refused);
            throw refused;
        }
    }

    static void close(Disk disk, Exception because) {
        try {
            disk.close();
        } catch (IOException failure) {
            because.addSuppressed(failure);
        }
    }

    private static NodeIdentity identify(Disk disk, NodeIdentity mine) throws IOException {
        List<String> files = disk.list();
        if (!files.contains(NodeIdentity.FILE)) {
            for (String name : files) {
                if (LogFormat.base(name) >= 0 || SnapshotFile.of(name) != null || name.equals(FileManifest.FILE)) {
                    throw new StorageException("storage.directory: " + disk + " holds data, but its "
                            + NodeIdentity.FILE + " is missing; restore that file, or choose another directory."
                            + " If covey restore was interrupted, empty the directory and run it again");
                }
            }
            if (disk.chunkDatabases().list().stream().anyMatch(PartitionChunks::isDatabase)) {
                throw new StorageException("storage.directory: " + disk
                        + " has queue files, but its other files are missing; restore them, or move "
                        + RocksDatabases.DIRECTORY + "/ away to start empty");
            }
            mine.write(disk);
            return mine;
        }
        NodeIdentity found = NodeIdentity.read(disk);
        if (!found.cluster().equals(mine.cluster())) {
            throw new StorageException("storage.directory: " + disk + " belongs to " + clusterOf(found)
                    + ", but this is " + clusterOf(mine)
                    + ". If it was just restored, move it away and run covey restore "
                    + (mine.cluster().isEmpty() ? "without --cluster" : "with --cluster " + mine.cluster()));
        }
        if (!found.node().equals(mine.node())) {
            throw new StorageException("storage.directory: " + disk + " belongs to the node '" + found.node()
                    + "', but this is '" + mine.node() + "'; give each node its own directory, or set node.name="
                    + found.node());
        }
        if (found.partitions() != mine.partitions()) {
            throw new StorageException("storage.directory: " + disk + " was created with " + found.partitions()
                    + " partitions, but cluster.partitions is " + mine.partitions()
                    + "; to change the count, back up and restore with --partitions");
        }
        return found;
    }

    private static String clusterOf(NodeIdentity identity) {
        return identity.cluster().isEmpty()
                ? "a standalone node"
                : "a node of the cluster '" + identity.cluster() + "'";
    }

    /** Returns whether no node has used the directory before. It may contain unrelated files, as new volumes do. */
    public boolean isNew() {
        return isNew;
    }

    /**
     * Recovers the buckets without modifying the log or the snapshots.
     *
     * @param events receives progress reports
     * @return the recovered replica of each partition
     */
    public List<RecoveredReplica> recover(BucketLimits limits, DeferredDecoding deferred, StorageEvents events) {
        try {
            long before = System.nanoTime();
            ChunkStore store = ChunkStore.open(disk.chunkDatabases(), identity.partitions(), false, events);
            chunks = store;
            Recovery running = new Recovery(disk, store, limits, deferred, events);
            running.run();
            recovery = running;
            for (StorageDamage fault : running.faults()) {
                if (fault.harmless()) {
                    LOG.warn("storage: {}", fault);
                } else {
                    LOG.error("storage: {}", fault);
                }
            }
            LOG.info(
                    "storage: read {} bytes of snapshots and {} records in {} bytes of log; directory={} millis={}",
                    running.snapshotBytes(),
                    running.log().records(),
                    running.log().bytes(),
                    disk,
                    (System.nanoTime() - before) / 1_000_000);
            if (running.upgraded() > 0) {
                LOG.info(
                        "storage: upgraded the data of an earlier release; partitions={} format={}",
                        running.upgraded(),
                        FormatVersion.OLDEST);
            }
            List<RecoveredReplica> copies = new ArrayList<>();
            for (int partition = 0; partition < identity.partitions(); partition++) {
                copies.add(running.copy(partition));
                reportIncomplete(running.copy(partition), store);
            }
            recoveredFormat =
                    copies.stream().mapToInt(RecoveredReplica::format).max().orElse(0);
            return copies;
        } catch (UnknownFormatException newer) {
            throw StorageException.newerRelease(disk.toString(), newer);
        } catch (IOException failure) {
            throw new StorageException(
                    "storage.directory: cannot read " + disk + ": " + NioDisk.reason(failure), failure);
        }
    }

    private static void reportIncomplete(RecoveredReplica replica, ChunkStore store) {
        Bucket bucket = replica.isEncoded() ? null : replica.bucket();
        if (replica.damage() != null) {
            LOG.error("storage: a replica is damaged; partition={} cause={}", replica.partition(), replica.damage());
        } else if (bucket != null) {
            long absent = store.of(replica.partition())
                    .absent(bucket.spilled().referenced())
                    .messages();
            if (absent > 0) {
                LOG.warn(
                        "storage: queued messages are missing from this disk, or were not copied to it yet; partition={} messages={}",
                        replica.partition(),
                        absent);
            }
        }
    }

    /**
     * Loads RocksDB's native library, so that a failure does not first show when memory is short. Call it before
     * {@link #recover}.
     */
    public void loadQueueLibrary() {
        try {
            try {
                disk.chunkDatabases().prepare();
            } catch (IOException failure) {
                if (disk.usableBytes() >= LIBRARY_BYTES || !disk.list().contains(DiskReserve.FILE)) {
                    throw failure;
                }
                disk.truncate(DiskReserve.FILE, Math.max(0, disk.size(DiskReserve.FILE) - LIBRARY_BYTES));
                disk.chunkDatabases().prepare();
            }
        } catch (IOException failure) {
            throw new StorageException(
                    "storage.spill: " + NioDisk.reason(failure) + "; storage.directory or java.io.tmpdir needs "
                            + (LIBRARY_BYTES >> 20)
                            + " MiB of free space and no noexec mount option. Set storage.spill=false to keep queues in memory instead",
                    failure);
        }
    }

    /**
     * Saves recovered replicas that the cluster is about to replace, with their queued messages, as the data directory
     * of a standalone node. Blocks. Does nothing if the same replicas are saved already.
     *
     * @return the new directory
     */
    public Path quarantine(List<RecoveredReplica> replicas) {
        ChunkStore store = Objects.requireNonNull(chunks);
        try {
            return Quarantine.save(disk.path(), identity, replicas, store);
        } catch (IOException failure) {
            throw new StorageException(
                    "storage.directory: cannot save diverged replicas in " + disk + ": " + NioDisk.reason(failure),
                    failure);
        }
    }

    /**
     * Prepares a start that accepts damage, so that it deletes nothing: the files of damaged replicas go to quarantine,
     * and so do queue files that are found damaged later. Call it between {@link #recover} and {@link #begin}.
     */
    public void prepareSalvage() {
        Recovery running = recovered();
        ChunkStore store = Objects.requireNonNull(chunks);
        store.keepDamaged();
        List<Integer> damaged = IntStream.range(0, identity.partitions())
                .filter(partition -> running.copy(partition).damage() != null)
                .boxed()
                .toList();
        if (damaged.isEmpty()) {
            return;
        }
        damaged.forEach(store::awaitWritten); // the replay may still be changing their queue files
        try {
            Quarantine.preserve(disk, damaged, running.log().end());
        } catch (IOException failure) {
            throw new StorageException(
                    "storage.recovery: cannot keep the damaged files in " + disk + ": " + NioDisk.reason(failure),
                    failure);
        }
    }

    /** Returns the data that was set aside for the operator. The node never deletes it. */
    public List<Path> quarantined() {
        return Quarantine.list(disk.path());
    }

    /** Decodes all buckets without reporting progress. */
    public List<RecoveredReplica> recover(BucketLimits limits) {
        return recover(limits, DeferredDecoding.none(), StorageEvents.NONE);
    }

    /** Returns the damage that {@link #recover} has found. */
    public List<StorageDamage> faults() {
        return recovered().faults();
    }

    private Recovery recovered() {
        Recovery running = recovery;
        if (running == null) {
            throw new IllegalStateException("recover() must be called first");
        }
        return running;
    }

    /**
     * Truncates a torn tail of the log and opens the journal for writing. The journal then owns the directory and
     * closes it.
     */
    public DiskJournal begin(StorageSettings settings, StorageEvents events) {
        Recovery running = recovered();
        try {
            deleteUnfinished(running);
            DiskReserve space = new DiskReserve(disk, settings.reserveBytes() / 2);
            reserve = space;
            space.releaseForStart();
            // Sync before truncating, which deletes files.
            boolean onDevice = !running.isDistrusted() && sync(running.log()::forceUnsynced);
            long cut = running.log().truncateTail();
            onDevice = onDevice && sync(running::syncSnapshots);

            // This must precede the new boot id, which erases the evidence of a reboot.
            recordUnsynced(settings.durability(), onDevice && running.hasCacheSurvived());
            if (onDevice) {
                PageCacheState.write(disk);
            } else {
                LOG.warn("storage: an earlier fsync failed, rewriting all buckets; directory={}", disk);
            }
            FileManifest manifest = running.nextManifest(cut);
            manifest.write(disk, space);
            SegmentLog log = new SegmentLog(
                    disk,
                    identity.partitions(),
                    settings.segmentBytes(),
                    running.log().segments(),
                    manifest.newestSegment(),
                    running.log().end(),
                    space,
                    new LogPadding(settings, space, () -> identity.format() >= FormatVersion.OLDEST));
            if (!onDevice) {
                log.markBegin();
            }
            ChunkStore store = Objects.requireNonNull(chunks);
            store.begin(space, events);
            DiskJournal journal = new DiskJournal(disk, store, settings, events, log, space, this::closeAfterJournal);
            fillJournal(running, journal, !onDevice);
            journal.start(manifest);
            running.releaseBuckets();
            return journal;
        } catch (IOException failure) {
            throw new StorageException(
                    "storage.directory: cannot write to " + disk + ": " + NioDisk.reason(failure), failure);
        }
    }

    /** @param allSynced whether every write of the previous process is on the device now */
    private void recordUnsynced(Durability durability, boolean allSynced) {
        boolean isMember = !identity.cluster().isEmpty();
        boolean lost = mayLackWrites() || (identity.unsynced() == UnsyncedWrites.CACHED && !allSynced);
        if (lost) {
            LOG.warn(
                    "storage: the last writes may be missing after a power loss or a failed fsync with"
                            + " storage.durability=os{}; directory={}",
                    isMember ? ", so recovery prefers other replicas" : "",
                    disk);
        }
        whileRunning = durability == Durability.OS ? UnsyncedWrites.CACHED : UnsyncedWrites.NONE;
        // A standalone node has no other replica to wait for.
        recordUnsynced(lost && isMember ? UnsyncedWrites.LOST : whileRunning);
    }

    private void recordUnsynced(UnsyncedWrites writes) {
        if (writes != identity.unsynced()) {
            changeIdentity(before -> before.withUnsynced(writes));
        }
    }

    /** Returns whether confirmed writes may be missing; see {@link UnsyncedWrites#LOST}. Call it after {@link #begin}. */
    public boolean mayLackWrites() {
        return identity.unsynced() == UnsyncedWrites.LOST;
    }

    /** Returns whether confirmed writes may be only in the page cache while this node runs. */
    public boolean cachesWrites() {
        return whileRunning == UnsyncedWrites.CACHED;
    }

    /** Persists a change of {@link #cachesWrites}, and blocks until that is synced. */
    public synchronized void recordCachesWrites(boolean caches) {
        UnsyncedWrites writes = caches ? UnsyncedWrites.CACHED : UnsyncedWrites.NONE;
        if (!closed && !mayLackWrites()) {
            recordUnsynced(writes);
        }
        whileRunning = writes;
    }

    /** Persists that the cluster has replaced any writes that this directory lost, and blocks until that is synced. */
    public synchronized void recordCaughtUp() {
        if (!closed) {
            recordUnsynced(whileRunning);
        }
    }

    /** Records a clean shutdown, after which a reboot loses nothing, and unlocks the directory. */
    private synchronized void closeAfterJournal() {
        closed = true;
        try {
            if (identity.unsynced() == UnsyncedWrites.CACHED
                    && PageCacheState.read(disk) != PageCacheState.DISTRUSTED) {
                recordUnsynced(UnsyncedWrites.NONE);
            }
        } catch (IOException | StorageException failure) {
            LOG.warn("cannot record the clean shutdown; cause={}", failure.toString());
        } finally {
            close();
        }
    }

    private interface SyncAction {
        void run() throws IOException;
    }

    /**
     * Syncs files that the previous process may have left in the page cache. On failure, marks them as unreliable and
     * returns false.
     */
    private boolean sync(SyncAction files) {
        try {
            files.run();
            return true;
        } catch (IOException failure) {
            LOG.error("storage: cannot fsync the recovered files; cause={}", failure.toString());
            PageCacheState.markSyncFailed(disk);
            return false;
        }
    }

    /** Deletes files that a crash has left incomplete. */
    private void deleteUnfinished(Recovery running) throws IOException {
        for (String name : running.files()) {
            if (name.endsWith(FileNames.UNFINISHED)) {
                disk.delete(name);
            }
        }
    }

    /** Initializes the journal with the files found for each partition. */
    private void fillJournal(Recovery running, DiskJournal journal, boolean allWhole) {
        for (int partition = 0; partition < identity.partitions(); partition++) {
            PartitionFiles files = journal.files(partition);
            files.recordSnapshot(running.snapshotPosition(partition), running.snapshotBytes(partition));
            if (allWhole || running.needsSnapshot(partition)) {
                files.requireSnapshot();
            }
            RecoveredReplica copy = running.copy(partition);
            files.recordSize(copy.bytes());
            if (copy.isPresent()) {
                files.markLeftOver();
            } else {
                journal.resumeForget(partition);
            }
        }
    }

    public String node() {
        return identity.node();
    }

    /**
     * Returns the random id generated when the cluster first formed, or the empty string if this node has never joined
     * one.
     */
    public String formation() {
        return identity.formation();
    }

    /** Returns the format version of the data. After a restore, only {@link #recover} finds it, in the buckets. */
    public int format() {
        return Math.max(FormatVersion.OLDEST, Math.max(identity.format(), recoveredFormat));
    }

    /** Persists a higher format version, so that older releases reject the directory. Blocks until it is synced. */
    public void recordFormat(int version) {
        if (version > identity.format()) {
            changeIdentity(before -> before.withFormat(Math.max(version, before.format())));
        }
    }

    /** Returns the last known agreed cluster size in the cluster layer's encoding, or 0 if unknown. */
    public long agreed() {
        return identity.agreed();
    }

    /** Persists the agreed cluster size, and blocks until it is synced. */
    public void recordAgreed(long size) {
        if (size != identity.agreed()) {
            changeIdentity(before -> before.agreedOn(size));
        }
    }

    /** Returns {@link NodeIdentity#backupCount}. */
    public OptionalInt backupCount() {
        return identity.backupCount() < 0 ? OptionalInt.empty() : OptionalInt.of(identity.backupCount());
    }

    /** Persists {@link NodeIdentity#backupCount}, and blocks until it is synced. */
    public void recordBackupCount(int count) {
        if (count != identity.backupCount()) {
            changeIdentity(before -> before.withBackupCount(count));
        }
    }

    /** Returns {@link NodeIdentity#removed}. */
    public String removed() {
        return identity.removed();
    }

    /** Persists {@link NodeIdentity#removed}, and blocks until it is synced. */
    public void recordRemoved(String nodes) {
        changeIdentity(before -> before.withRemoved(nodes));
    }

    /** Returns {@link NodeIdentity#lastQuorum}. */
    public String lastQuorum() {
        return identity.lastQuorum();
    }

    /** Persists {@link NodeIdentity#lastQuorum}, and blocks until it is synced. */
    public void recordLastQuorum(String members) {
        changeIdentity(before -> before.withLastQuorum(members));
    }

    /**
     * Persists the random id of the cluster formation, or of a standalone node's data, and blocks until it is synced.
     */
    public void recordFormation(String formation) {
        changeIdentity(before -> before.formedAs(formation));
    }

    /**
     * Returns whether the node was drained and has not rejoined since. If so, the other nodes have all its buckets at
     * the same or a newer version.
     */
    public boolean hasLeft() {
        return identity.left();
    }

    /** Persists whether the node was drained, and blocks until that is synced. */
    public void recordLeft(boolean drained) {
        if (drained != identity.left()) {
            changeIdentity(before -> before.withDrained(drained));
        }
    }

    /** Returns the last recorded offset of the system clock from the cluster time, in milliseconds. */
    public long clockAhead() {
        return identity.clockAhead();
    }

    /** Persists the offset of the system clock from the cluster time, and blocks until it is synced. */
    public void recordClockAhead(long millis, String history) {
        changeIdentity(before -> before.withClockAhead(millis, history));
    }

    /**
     * Returns the recorded cluster time at which the machine's monotonic clock was 0, or nothing after a reboot or without
     * a boot id.
     */
    public OptionalLong bootMillis() {
        String prefix = bootId + ":";
        String recorded = identity.bootTime();
        return !bootId.isEmpty() && recorded.startsWith(prefix)
                ? OptionalLong.of(Long.parseLong(recorded.substring(prefix.length())))
                : OptionalLong.empty();
    }

    /** Persists {@link #bootMillis} if the machine has a boot id, and blocks until it is synced. */
    public void recordBootMillis(long millis) {
        if (!bootId.isEmpty()) {
            changeIdentity(before -> before.withBootTime(bootId + ":" + millis));
        }
    }

    /** Returns the encoded offsets of the system clock before {@link #clockAhead}. */
    public String clockHistory() {
        return identity.clockHistory();
    }

    private synchronized void changeIdentity(UnaryOperator<NodeIdentity> change) {
        NodeIdentity next = change.apply(identity);
        DiskReserve space = reserve;
        try {
            if (space == null) {
                next.write(disk);
            } else {
                space.writeWithFullReserve(IDENTITY_BYTES, () -> next.write(disk));
            }
        } catch (IOException failure) {
            throw new StorageException(
                    "storage.directory: cannot write to " + disk + ": " + NioDisk.reason(failure), failure);
        }
        identity = next;
    }

    /** Unlocks the directory. The journal does this when it is closed. */
    public void close() {
        ChunkStore store = chunks;
        if (store != null) {
            store.close();
        }
        try {
            disk.close();
        } catch (IOException failure) {
            LOG.warn("cannot release the lock on the data directory; cause={}", failure.toString());
        }
    }
}
