package io.covey.storage;

/**
 * The sizes of a node's files, for metrics.
 *
 * @param logBytes the bytes of the log
 * @param snapshotBytes the bytes of the newest snapshot of each bucket
 * @param oldestSnapshotMillis how long ago the oldest of these snapshots was written, or 0 if there is none
 * @param usableBytes the free space on the device
 * @param reserveBytes the bytes of the {@link DiskReserve}
 * @param full whether new messages are refused for want of space
 */
public record StorageStatistics(
        long logBytes,
        long snapshotBytes,
        long oldestSnapshotMillis,
        long usableBytes,
        long reserveBytes,
        boolean full) {}
