package io.covey.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.BucketVersion;
import io.covey.storage.BucketJournal;
import io.covey.storage.DiskJournal;
import io.covey.storage.Durability;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageDirectory;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a member stores on its disk: the copies of buckets that were there at its start, the journal, and notes about the cluster. A member without a disk has
 * neither copies nor a journal. From any thread, except where a method says otherwise.
 */
public final class ClusterStorage {
    private final @Nullable StorageDirectory directory;
    private final @Nullable DiskJournal disk;
    private final boolean synced;
    private final RecoveryOverride allowance;
    private volatile List<RecoveredReplica> copies;
    /** Whether a member without a disk was drained. */
    private volatile boolean leftInMemory;

    /**
     * A member with a disk, which was read before.
     *
     * @param copies one for each partition
     * @param recoveryMembers how many members' disks are enough to form the cluster again after all members were down; 0 for all. With too few disks acknowledged
     *     messages may be missing, so the operator decides
     * @param salvage whether the cluster uses damaged copies where no sound one is left
     */
    public ClusterStorage(
            StorageDirectory directory,
            DiskJournal journal,
            List<RecoveredReplica> copies,
            Durability durability,
            int recoveryMembers,
            boolean salvage) {
        this.directory = directory;
        this.disk = journal;
        this.copies = List.copyOf(copies);
        this.synced = durability == Durability.FSYNC;
        this.allowance = new RecoveryOverride(recoveryMembers, salvage);
    }

    private ClusterStorage(int recoveryMembers, boolean salvage) {
        directory = null;
        disk = null;
        copies = List.of();
        synced = false;
        this.allowance = new RecoveryOverride(recoveryMembers, salvage);
    }

    /** A member without a disk, whose operator accepts no loss. */
    static ClusterStorage none() {
        return inMemory(0, false);
    }

    /**
     * A member without a disk.
     *
     * @param recoveryMembers a partition may have lost all its copies, while members bring some from another side of a split. So many members are enough to choose
     *     one of these copies; 0 for all members less the backups
     * @param salvage whether a partition begins empty where no member has a copy
     */
    public static ClusterStorage inMemory(int recoveryMembers, boolean salvage) {
        return new ClusterStorage(recoveryMembers, salvage);
    }

    BucketJournal journal() {
        return disk == null ? BucketJournal.NONE : disk;
    }

    /** Whether batches are confirmed only after every replica has synced its disk. */
    boolean isSynced() {
        return synced;
    }

    /** What this member's operator lets a recovery go on without. */
    RecoveryOverride allowance() {
        return allowance;
    }

    /** The id of the formation of the cluster that the directory belongs to; the empty string before one. */
    String formation() {
        return directory == null ? "" : directory.formation();
    }

    /** Returns whether the disk has data but belongs to no formation, which is how {@code covey restore} leaves it. */
    boolean isRestored() {
        return !copies.isEmpty()
                && formation().isEmpty()
                && copies.stream()
                        .map(RecoveredReplica::bucket)
                        .anyMatch(bucket -> bucket != null && !bucket.version().equals(BucketVersion.ZERO));
    }

    /** Notes on the disk which formation the directory belongs to; blocks. */
    void recordFormation(String formation) {
        if (directory != null && !directory.formation().equals(formation)) {
            directory.recordFormation(formation);
        }
    }

    /** Notes on the disk the size of the cluster that the nodes have agreed on ({@link AgreedSize}); blocks. */
    void recordAgreed(long size) {
        if (directory != null && !directory.formation().isEmpty()) {
            directory.recordAgreed(size);
        }
    }

    /** The agreed size as {@link #recordAgreed} noted it last; 0 for none. */
    long agreed() {
        return directory == null ? 0 : directory.agreed();
    }

    /** Whether this member was drained and has not joined again since. Then the copies on its disk do not count. */
    boolean hasLeft() {
        return directory == null ? leftInMemory : directory.hasLeft();
    }

    /** Notes on the disk that this member was drained, or that it has joined again; blocks. */
    void recordLeft(boolean forGood) {
        if (directory == null) {
            leftInMemory = forGood;
        } else {
            directory.recordLeft(forGood);
        }
    }

    /**
     * Whether the disk can take the batches of a replica. A disk that says that its node was drained cannot: nobody would look there for confirmed batches. On the
     * partition's thread.
     */
    boolean isWritable(int partition, Bucket bucket) {
        // A restored disk takes no batches until a recovery has adopted its data, or they would overwrite it.
        return !hasLeft() && !isRestored() && journal().isWritable(partition, bucket);
    }

    /** The copies that were on the disk at the start, one for each partition; empty without a disk, or once the cluster needs none of them. */
    List<RecoveredReplica> copies() {
        return copies;
    }

    /** The bucket of a partition as it was on this disk at the start, or null. */
    @Nullable
    Bucket copy(int partition) {
        List<RecoveredReplica> known = copies;
        return known.isEmpty() ? null : known.get(partition).bucket();
    }

    /** Drops the copies of all partitions but these from memory, since the cluster has the others. */
    void releaseExcept(Set<Integer> missing) {
        List<RecoveredReplica> known = copies;
        if (known.stream().noneMatch(copy -> missing.contains(copy.partition()) && isThere(copy))) {
            copies = List.of();
        } else if (known.stream().anyMatch(copy -> !missing.contains(copy.partition()) && isThere(copy))) {
            copies = known.stream()
                    .map(copy -> missing.contains(copy.partition())
                            ? copy
                            : new RecoveredReplica(copy.partition(), null, null))
                    .toList();
        }
    }

    private static boolean isThere(RecoveredReplica copy) {
        return copy.bucket() != null || copy.damage() != null;
    }

    /** The node's name in its directory, or the empty string where there is none. */
    String node() {
        return directory == null ? "" : directory.node();
    }

    /**
     * Stores a bucket that was restored in the cluster. Where this disk had the same copy, its files go on from there; otherwise the whole bucket is written. On
     * the partition's thread.
     *
     * @return whether the disk has the bucket now
     */
    boolean keep(int partition, Bucket restored) {
        List<RecoveredReplica> known = copies;
        Bucket mine = known.isEmpty() || !known.get(partition).isSound()
                ? null
                : known.get(partition).bucket();
        if (disk != null
                && mine != null
                && mine.version().equals(restored.version())
                && mine.owner() == restored.owner()) {
            disk.adopt(partition, restored);
            return true;
        }
        return journal().writeWhole(partition, restored) && journal().flush();
    }

    /** Whether this member's files may hold something of a partition. On the partition's thread. */
    boolean mayHold(int partition) {
        return disk != null && disk.mayHold(partition);
    }
}
