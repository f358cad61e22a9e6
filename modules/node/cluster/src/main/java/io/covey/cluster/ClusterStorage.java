package io.covey.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.FormatVersion;
import io.covey.local.SpillSettings;
import io.covey.storage.Durability;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageException;
import io.covey.storage.log.BucketJournal;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's persistent state: the replicas recovered at startup, the journal and cluster metadata. An in-memory member
 * has neither recovered replicas nor a journal. Thread-safe unless a method notes otherwise.
 */
public final class ClusterStorage {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterStorage.class);

    private final @Nullable StorageDirectory directory;
    private final @Nullable DiskJournal disk;
    private final boolean synced;
    private final RecoveryOverride recoveryOverride;
    private final SpillSettings spill;
    private final SpareReplicas spares = new SpareReplicas();
    private volatile List<RecoveredReplica> copies;
    /** Whether an in-memory member was drained. */
    private volatile boolean leftInMemory;

    /** The partitions whose recovered replica is in quarantine. Guarded by {@code this}. */
    private final BitSet quarantined = new BitSet();

    /**
     * Creates the storage of a member whose disk has been recovered.
     *
     * @param copies one per partition
     * @param recoveryMembers how many members' disks suffice after a full cluster restart; 0 for all. Too few disks can
     *     lose acknowledged messages, so only the operator may lower it
     * @param salvage whether to use a damaged replica if no intact one is left
     */
    public ClusterStorage(
            StorageDirectory directory,
            DiskJournal journal,
            List<RecoveredReplica> copies,
            Durability durability,
            int recoveryMembers,
            boolean salvage) {
        this(directory, journal, copies, durability, recoveryMembers, salvage, SpillSettings.OFF);
    }

    /** Creates the storage of a member that spills long queues to its recovered disk. */
    public ClusterStorage(
            StorageDirectory directory,
            DiskJournal journal,
            List<RecoveredReplica> copies,
            Durability durability,
            int recoveryMembers,
            boolean salvage,
            SpillSettings spill) {
        this.spill = spill;
        this.directory = directory;
        this.disk = journal;
        this.copies = List.copyOf(copies);
        this.synced = durability == Durability.FSYNC;
        this.recoveryOverride = new RecoveryOverride(recoveryMembers, salvage);
    }

    private ClusterStorage(int recoveryMembers, boolean salvage) {
        directory = null;
        disk = null;
        spill = SpillSettings.OFF;
        copies = List.of();
        synced = false;
        this.recoveryOverride = new RecoveryOverride(recoveryMembers, salvage);
    }

    /** Returns in-memory storage that accepts no data loss in a recovery. */
    public static ClusterStorage none() {
        return inMemory(0, false);
    }

    /**
     * Returns in-memory storage.
     *
     * @param recoveryMembers how many members suffice to choose among replicas from another side of a split brain,
     *     after a partition has lost all its own; 0 for all members minus the backup count
     * @param salvage whether a partition starts empty if no member has a replica
     */
    public static ClusterStorage inMemory(int recoveryMembers, boolean salvage) {
        return new ClusterStorage(recoveryMembers, salvage);
    }

    public BucketJournal journal() {
        return disk == null ? BucketJournal.NONE : disk;
    }

    /** Returns whether the disk is nearly full. */
    public boolean isFull() {
        return disk != null && disk.isFull();
    }

    public SpillSettings spill() {
        return spill;
    }

    /** Returns whether batches are confirmed only after every replica has synced its disk. */
    public boolean isSynced() {
        return synced;
    }

    /** Returns the recovery overrides that are configured on this member. */
    public RecoveryOverride recoveryOverride() {
        return recoveryOverride;
    }

    /**
     * Returns the id of the cluster formation that the directory belongs to, or the empty string if there is none yet.
     */
    public String formation() {
        return directory == null ? "" : directory.formation();
    }

    /** Returns whether the disk has data but belongs to no formation, which is how {@code covey restore} leaves it. */
    public boolean isRestored() {
        return !copies.isEmpty()
                && formation().isEmpty()
                && copies.stream()
                        .map(RecoveredReplica::version)
                        .anyMatch(
                                replica -> replica != null && !replica.version().equals(BucketVersion.ZERO));
    }

    /** Records on disk which formation the directory belongs to. Blocks. */
    public void recordFormation(String formation) {
        if (directory != null && !directory.formation().equals(formation)) {
            directory.recordFormation(formation);
        }
    }

    /** Returns the backup count that {@link #recordBackupCount} has stored on disk. */
    public OptionalInt backupCount() {
        return directory == null ? OptionalInt.empty() : directory.backupCount();
    }

    /** Records the cluster's backup count on disk. Blocks if it has changed. */
    public void recordBackupCount(int count) {
        if (directory != null) {
            directory.recordBackupCount(count);
        }
    }

    /** Returns the {@link FormatVersion} of the data on disk. */
    int format() {
        return directory == null ? FormatVersion.OLDEST : directory.format();
    }

    /** Records the {@link FormatVersion} on disk. Blocks if it has changed. */
    void recordFormat(int version) {
        if (directory != null) {
            directory.recordFormat(version);
        }
    }

    /** Records the {@code AgreedSize} on disk. Blocks. */
    public void recordAgreed(long size) {
        if (directory != null && !directory.formation().isEmpty()) {
            directory.recordAgreed(size);
        }
    }

    /** Returns the {@code RemovedNodes} that {@link #recordRemoved} has stored on disk. */
    public String removed() {
        return directory == null ? "" : directory.removed();
    }

    /** Records the {@code RemovedNodes} on disk. Blocks if they have changed. */
    public void recordRemoved(String nodes) {
        if (directory != null
                && !directory.formation().isEmpty()
                && !directory.removed().equals(nodes)) {
            directory.recordRemoved(nodes);
        }
    }

    /** Returns the member ids that {@link #recordLastQuorum} has stored on disk. */
    public List<String> lastQuorum() {
        String members = directory == null ? "" : directory.lastQuorum();
        return members.isEmpty() ? List.of() : List.of(members.split(","));
    }

    /** Records on disk the members of the quorum in which this node votes. Blocks. */
    public void recordLastQuorum(List<String> members) {
        if (directory != null) {
            directory.recordLastQuorum(String.join(",", members));
        }
    }

    /** Returns whether this member's disk may have lost confirmed batches in a power failure. */
    public boolean mayLackWrites() {
        return directory != null && directory.mayLackWrites();
    }

    /**
     * Records on disk whether all members sync before they acknowledge. Otherwise this disk can lose acknowledged
     * batches even with {@code fsync}, since their owner or sender does not request a sync. Blocks.
     */
    public void recordMembersSync(boolean all) {
        if (directory != null && synced && all == directory.cachesWrites() && (!all || awaitSync())) {
            directory.recordCachesWrites(!all);
        }
    }

    private boolean awaitSync() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        journal().whenSynced(done::complete);
        return done.completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
    }

    /** Records on disk that every partition has all its replicas again, so that this disk is complete. Blocks. */
    public void recordCaughtUp() {
        if (directory != null) {
            directory.recordCaughtUp();
        }
    }

    /** Returns the size that {@link #recordAgreed} last recorded, or 0. */
    public long agreed() {
        return directory == null ? 0 : directory.agreed();
    }

    /** Returns whether this member was drained and has not rejoined. Recovery then ignores the replicas on its disk. */
    public boolean hasLeft() {
        return directory == null ? leftInMemory : directory.hasLeft();
    }

    /** Records on disk that this member was drained, or that it has rejoined. Blocks. */
    public void recordLeft(boolean forGood) {
        if (directory == null) {
            leftInMemory = forGood;
        } else {
            directory.recordLeft(forGood);
        }
    }

    /**
     * Returns whether the disk can store a replica's batches. A disk that is marked as drained cannot, since recovery
     * would ignore it. Runs on the partition thread.
     */
    public boolean isWritable(int partition, Bucket bucket) {
        return acceptsReplicas() && journal().isWritable(partition, bucket);
    }

    /** Returns whether the directory may store replicas of the cluster, whatever the state of the disk. */
    public boolean acceptsReplicas() {
        // A restored disk takes no batches until a recovery has adopted its data, or they would overwrite it.
        return !hasLeft() && !isRestored();
    }

    /**
     * Returns the replicas recovered at startup, one per partition. Empty without a disk, or once the cluster needs
     * none of them.
     */
    public List<RecoveredReplica> copies() {
        return copies;
    }

    /** Returns a partition's bucket as it was recovered at startup, or null. Blocks to decode it. */
    public @Nullable Bucket copy(int partition) {
        List<RecoveredReplica> known = copies;
        return known.isEmpty() ? null : known.get(partition).bucket();
    }

    /** Returns whether a replica is intact, and large enough that catching up is cheaper than a full copy. */
    public static boolean isReusable(RecoveredReplica copy) {
        return copy.isIntact() && (copy.isEncoded() || copy.bytes() >= BucketHolder.LARGE_BYTES);
    }

    /** Returns the reusable replicas that were released. */
    public SpareReplicas spares() {
        return spares;
    }

    /** Releases the recovered replica of one partition. Call it only before the cluster is formed. */
    public void release(int partition) {
        releaseIf(other -> other == partition, true);
    }

    /** Releases the recovered replicas of all other partitions, which the cluster already has. */
    public synchronized void releaseExcept(Set<Integer> missing) {
        releaseIf(partition -> !missing.contains(partition), true);
        if (copies.stream().noneMatch(RecoveredReplica::isPresent)) {
            copies = List.of();
        }
    }

    private synchronized void releaseIf(IntPredicate released, boolean keepsSpares) {
        List<RecoveredReplica> kept = new ArrayList<>(copies);
        for (RecoveredReplica copy : copies) {
            if (released.test(copy.partition())) {
                kept.set(copy.partition(), new RecoveredReplica(copy.partition(), null, null));
                if (keepsSpares && isReusable(copy)) {
                    spares.add(copy);
                }
            }
        }
        copies = List.copyOf(kept);
    }

    /**
     * Saves the recovered replicas that have diverged from the cluster's, before they are replaced. Blocks.
     *
     * @throws ForeignDirectoryException if they cannot be saved, so that this member must not join
     */
    public synchronized void quarantine(Predicate<RecoveredReplica> hasDiverged) {
        List<RecoveredReplica> diverged = copies.stream()
                .filter(copy -> !quarantined.get(copy.partition()) && hasDiverged.test(copy))
                .toList();
        if (directory == null || diverged.isEmpty()) {
            return;
        }
        List<Integer> partitions =
                diverged.stream().map(RecoveredReplica::partition).toList();
        try {
            Path saved = directory.quarantine(diverged);
            LOG.error(
                    "replicas have diverged: the cluster was recovered from older data, and may lack messages that this disk has; partitions={} savedIn={}. Recover them from there (docs/reference/troubleshooting.md)",
                    partitions,
                    saved);
        } catch (StorageException failure) {
            throw new ForeignDirectoryException(failure.getMessage()
                    + "; this node does not join, because the cluster lacks its data of partitions " + partitions
                    + ". Free disk space, or move the directory away and start with an empty one");
        }
        partitions.forEach(quarantined::set);
    }

    /** Returns the node name recorded in the directory, or the empty string. */
    public String node() {
        return directory == null ? "" : directory.node();
    }

    /** Returns whether the recovered replica of a partition is not released yet, and is intact and in this state. */
    public boolean hasRecovered(int partition, ReplicaVersion version) {
        return recovered(partition, version) != null;
    }

    private @Nullable RecoveredReplica recovered(int partition, ReplicaVersion version) {
        List<RecoveredReplica> known = copies;
        RecoveredReplica mine = known.isEmpty() ? null : known.get(partition);
        return mine != null && mine.isIntact() && version.equals(mine.version()) ? mine : null;
    }

    /**
     * Makes the recovered replica of a partition the active one, if it is decoded and in this state. Runs on the
     * partition thread, and only before the cluster is formed.
     *
     * @return the bucket, which now belongs to the caller, or null
     */
    public synchronized @Nullable Bucket activate(int partition, ReplicaVersion version) {
        RecoveredReplica mine = recovered(partition, version);
        if (disk == null || mine == null || mine.isEncoded()) {
            return null;
        }
        disk.adopt(mine);
        releaseIf(other -> other == partition, false);
        return mine.bucket();
    }

    /** Decodes all recovered replicas, with one thread for each core. Blocks. */
    public void decodeAll() {
        Queue<RecoveredReplica> encoded = new ConcurrentLinkedQueue<>(copies);
        encoded.removeIf(copy -> !copy.isEncoded());
        Runnable decode =
                () -> Stream.generate(encoded::poll).takeWhile(Objects::nonNull).forEach(RecoveredReplica::bucket);
        for (int i = 1; i < Math.min(encoded.size(), Runtime.getRuntime().availableProcessors()); i++) {
            DaemonThreads.create(decode, "covey-recovery-" + i).start();
        }
        decode.run();
        copies.forEach(RecoveredReplica::bucket); // waits for the other threads
    }

    /**
     * Stores a replica that the cluster has restored. If this disk has the same version, its files are reused; otherwise
     * a snapshot is written. Runs on the partition thread.
     *
     * @return whether the disk now has the replica
     */
    public boolean keep(int partition, BucketHolder restored) {
        RecoveredReplica mine = recovered(partition, Objects.requireNonNull(restored.version()));
        if (disk != null && mine != null) {
            disk.adopt(mine);
            return true;
        }
        return ensureWritten(partition, restored);
    }

    /** Writes a replica unless the disk has it, if possible without building it. Runs on the partition thread. */
    public boolean ensureWritten(int partition, BucketHolder holder) {
        if (holder.pending() != null && isLogged(partition, holder)) {
            return journal().flush();
        }
        Bucket bucket = holder.bucket();
        holder.writeReceived(journal(), partition);
        return bucket != null
                && journal().ensureWritten(partition, bucket)
                && journal().flush();
    }

    /**
     * Writes a replica that has arrived, and returns whether the log can continue it without the bucket. Runs on the
     * partition thread.
     */
    public boolean isLogged(int partition, BucketHolder holder) {
        holder.writeReceived(journal(), partition);
        return journal().endsAt(partition, Objects.requireNonNull(holder.version()));
    }

    /** Returns whether this member's files may hold data of a partition. Runs on the partition thread. */
    public boolean mayHold(int partition) {
        return disk != null && disk.mayHold(partition);
    }
}
