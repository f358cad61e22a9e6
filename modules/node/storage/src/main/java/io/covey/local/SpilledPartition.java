package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.spill.SpillPlanner;
import io.covey.storage.chunk.PartitionChunks;
import io.covey.storage.log.BucketJournal;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Compares a replica's bucket with its chunks on this node, to find those that are missing and those that are garbage.
 *
 * <p>Garbage and damaged files are deleted only after the batches that released them are confirmed by every replica
 * and synced to this node's log. Until then, a failover or a power loss could bring back a bucket that references them.
 */
final class SpilledPartition {
    private static final ChunkRanges NONE = new ChunkRanges();

    private final PartitionChunks chunks;
    private final BucketJournal journal;

    // Confined to the partition's thread.
    private WeakReference<@Nullable Bucket> compared = new WeakReference<>(null);
    private long comparedChanges;
    private long comparedRevision;
    private @Nullable Garbage condemned;
    private @Nullable Repair repair;

    // Written by the partition's thread. The sets are not modified after they are published.
    private volatile long inlineBytes;
    private volatile long ownedMessages;
    private volatile boolean present;
    private volatile ChunkRanges missing = NONE;
    private volatile long missingMessages;
    private volatile ChunkRanges garbage = NONE;
    private volatile long retainedBytes;

    /** The {@link PartitionChunks#revision} at which the damaged files were no longer needed, or -1. */
    private volatile long repairedAtRevision = -1;

    private final AtomicBoolean sharedMayBeUnused = new AtomicBoolean(true);

    /** The size of the shared chunks that only garbage references. Written by the maintenance thread. */
    private volatile long unusedSharedBytes;

    /** Chunks that the bucket did not reference at the checkpoint. */
    private record Garbage(ChunkRanges ranges, Checkpoint checkpoint) {}

    /** The bucket needed nothing from the damaged files at the checkpoint. */
    private record Repair(long revision, Checkpoint checkpoint) {}

    /** The state of a bucket after one of its batches. */
    private final class Checkpoint {
        private final long batchNumber;
        private volatile boolean synced;

        Checkpoint(Bucket bucket) {
            batchNumber = bucket.version().number();
        }

        /** Returns whether no earlier state can come back. Requests a sync if only that is missing. */
        boolean isFinal(Bucket bucket) {
            boolean wasSynced = synced;
            if (!wasSynced && bucket.confirmedNumber() >= batchNumber) {
                journal.whenSynced(now -> synced = now);
            }
            return wasSynced;
        }
    }

    SpilledPartition(PartitionChunks chunks, BucketJournal journal) {
        this.chunks = chunks;
        this.journal = journal;
    }

    /** Publishes the bucket's totals, and returns whether they have changed. Runs on the partition's thread, after each batch. */
    boolean track(Bucket bucket, boolean owned) {
        SpillPlanner spilled = bucket.spilled();
        long messages = owned ? spilled.messages() : 0;
        if (spilled.diskBytes() == inlineBytes && messages == ownedMessages) {
            return false;
        }
        inlineBytes = spilled.diskBytes();
        ownedMessages = messages;
        return true;
    }

    /**
     * Compares a replica that is not decoded yet with its owner's description, and returns whether it lacks nothing. The
     * batches that it has logged since then yield their own chunks. Runs on the partition's thread.
     */
    boolean compareUndecoded(SpillHost.OnDisk described) {
        if (!chunks.lacking(described.referenced()).isEmpty()) {
            return false;
        }
        inlineBytes = described.bytes();
        publish(NONE, NONE);
        return true;
    }

    /** Repeats the comparison if anything has changed, and deletes garbage that is due. Runs on the partition's thread. */
    void compare(SpillHost.@Nullable Replica replica) {
        present = replica != null;
        if (replica == null) { // the chunks stay until the current replicas have them
            compared.clear();
            inlineBytes = 0;
            ownedMessages = 0;
            publish(NONE, NONE);
            repairedAtRevision = -1;
            return;
        }
        Bucket bucket = replica.bucket();
        track(bucket, replica.owned());
        boolean replaced = !compared.refersTo(bucket);
        if (replaced) {
            compared = new WeakReference<>(bucket);
            condemned = null;
            repair = null;
        }
        long revision = chunks.revision();
        if (replaced
                || !garbage.isEmpty()
                || bucket.spilled().changes() != comparedChanges
                || revision != comparedRevision) {
            comparedChanges = bucket.spilled().changes();
            comparedRevision = revision;
            ChunkRanges referenced = bucket.spilled().referenced();
            collect(bucket, referenced);
            publish(chunks.lacking(referenced), chunks.unreferenced(referenced));
            if (condemned == null && !garbage.isEmpty()) {
                condemned = new Garbage(garbage, new Checkpoint(bucket));
            }
            sharedMayBeUnused.set(true);
        }
        trackRepair(bucket, revision);
        retainedBytes = garbage.isEmpty() ? inlineBytes : Math.max(retainedBytes, inlineBytes);
    }

    private void trackRepair(Bucket bucket, long revision) {
        Repair current = repair;
        if (!chunks.hasDamaged() || !missing.isEmpty()) {
            current = null;
        } else if (current == null || current.revision != revision) {
            current = new Repair(revision, new Checkpoint(bucket));
        }
        repair = current;
        repairedAtRevision = current != null && current.checkpoint.isFinal(bucket) ? revision : -1;
    }

    private void publish(ChunkRanges lacking, ChunkRanges unreferenced) {
        missing = lacking;
        missingMessages = lacking.messages();
        garbage = unreferenced;
    }

    private void collect(Bucket bucket, ChunkRanges referenced) {
        Garbage due = condemned;
        if (due != null && due.checkpoint.isFinal(bucket) && chunks.release(due.ranges.minus(referenced))) {
            condemned = null;
            retainedBytes = inlineBytes;
        }
    }

    /** Deletes shared chunks and damaged files that are no longer needed. Blocks on the disk. */
    void releaseUnused() throws IOException {
        chunks.deleteDamaged(repairedAtRevision);
        boolean isWriting = chunks.unwrittenBytes() > 0;
        if (sharedMayBeUnused.getAndSet(isWriting)) { // a write may replace the database during the scan
            try {
                unusedSharedBytes = chunks.releaseUnusedShared(garbage);
            } catch (IOException failure) {
                sharedMayBeUnused.set(true);
                throw failure;
            }
        }
    }

    boolean isPresent() {
        return present;
    }

    ChunkRanges missing() {
        return missing;
    }

    long missingMessages() {
        return missingMessages;
    }

    long ownedMessages() {
        return ownedMessages;
    }

    /** Returns the size of the replica's messages on disk. */
    long liveBytes() {
        return inlineBytes + (present || inlineBytes > 0 ? Math.max(0, chunks.sharedBytes() - unusedSharedBytes) : 0);
    }

    /** Estimates the size of the chunks that are not deleted yet, which no compaction can get below. */
    long retainedBytes() {
        return Math.max(retainedBytes, inlineBytes) + chunks.sharedBytes();
    }
}
