package io.covey.storage;

/**
 * The disk usage of a node, for metrics.
 *
 * @param logBytes the size of the log
 * @param snapshotBytes the total size of each bucket's newest snapshot
 * @param oldestSnapshotMillis the age of the oldest of those snapshots, or 0 if there is none
 * @param usableBytes the free space on the device
 * @param reserveBytes the size of the {@code DiskReserve}
 * @param full whether new messages are rejected because the disk is full
 */
public record StorageStatistics(
        long logBytes,
        long snapshotBytes,
        long oldestSnapshotMillis,
        long usableBytes,
        long reserveBytes,
        boolean full) {}
