package io.covey.local;

import java.util.concurrent.CompletableFuture;

/**
 * A request from the node that makes an online backup to one member. {@link BackupSnapshots} serves it.
 *
 * @param backup identifies one attempt of the backup
 * @param offset where {@link Kind#READ} starts
 */
public record SnapshotRequest(Kind kind, long backup, int partition, int offset) {
    /** The ordinals are serialized, so do not reorder the constants. */
    public enum Kind {
        /** Keeps the snapshots, and for a minute the chunks of this and all later partitions. */
        HOLD,
        /** Pauses all partitions, and responds with the bit set of those that the member owns. */
        PAUSE,
        /** Copies a partition's bucket and resumes it. Responds with the length of the snapshot. */
        CAPTURE,
        /** Responds with a piece of a partition's snapshot. */
        READ,
        /** Resumes all partitions, and deletes the snapshots. */
        RELEASE
    }

    /** A member of the cluster, or the standalone node. */
    public interface Target {
        /** Sends a request. The message of a failure is fit for an operator. */
        CompletableFuture<byte[]> send(SnapshotRequest request);
    }
}
