package io.covey.local;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the effective {@code storage.max-size} and the warning threshold from the volume. Thread-safe. */
final class DiskLimit {
    private static final int WARNING_PERCENT = 70;

    /** The size of compacted files, relative to their messages. */
    private static final int FILE_PERCENT = 120;

    /** Waiting messages in the memory of owned buckets may take this fraction of the limit, or of its default. */
    private static final int WAITING_DIVISOR = 32;

    /** With three nodes, a third of the limit lets the backlog grow from about 80 % until it reaches the limit. */
    private static final int FAILOVER_HEADROOM_DIVISOR = 3;

    private static final long WAITING_BYTES_MIN = 8 << 20;

    /** The automatic limit follows the stored state in steps of this fraction, so that it rarely changes. */
    private static final int STEP_DIVISOR = 50;

    private static final Logger LOG = LoggerFactory.getLogger(DiskLimit.class);

    private volatile long configured;
    private volatile long automatic;
    private volatile long queueFileBytes;

    /** What the automatic limit leaves to the snapshots and the log of a large stored state. */
    private volatile long yieldedBytes;

    private volatile QueueVolume.Space space;

    /** @param configured the limit, or 0 for a share of the volume */
    DiskLimit(long configured, QueueVolume.Space space, long queueFileBytes) {
        this.space = space;
        measured(space, queueFileBytes);
        configure(configured);
    }

    /**
     * Updates the automatic limit: half of the volume, which leaves space for the log, compaction and a failover, or
     * less if other data has taken that space. It only grows, so that other files cannot cause an eviction. The log is not
     * other data: a restart would otherwise lower the limit.
     */
    synchronized void measured(QueueVolume.Space now, long fileBytes) {
        space = now;
        queueFileBytes = fileBytes;
        long share = Math.min(now.totalBytes() / 2, (now.usableBytes() + fileBytes + now.logBytes()) / 100 * 60);
        automatic = Math.max(automatic, Math.max(1, share));
    }

    synchronized void configure(long bytesMax) {
        if (bytesMax != configured && bytesMax > safeBytesMax()) {
            LOG.warn(
                    "the disk may fill up before queues reach their limit, which blocks all publishers;"
                            + " storage.max-size={} usable={}. Enlarge the volume, or lower the limit to {}",
                    bytesMax,
                    space.usableBytes(),
                    Math.max(automatic, queueFileBytes));
        }
        configured = bytesMax;
    }

    /** Returns the limit as if the stored state took no space. Only the operator can lower it. */
    long nominalBytesMax() {
        long bytes = configured;
        return bytes > 0 ? bytes : automatic;
    }

    long automaticBytesMax() {
        return automatic;
    }

    long bytesMax() {
        long bytes = configured;
        return bytes > 0 ? bytes : automatic - yieldedBytes;
    }

    /**
     * Lowers the automatic limit, by up to three quarters, if queues of that size would not fit beside the stored state.
     * The log grows as large as the snapshots, and queue files take up to 1.5 times the size of their messages.
     */
    synchronized void leaveSpaceFor(long snapshotBytes) {
        long fitting = (2 * automatic - 2 * snapshotBytes) / 3 * 2;
        long wanted = Math.max(0, Math.min(automatic - fitting, automatic / 4 * 3));
        if (Math.abs(wanted - yieldedBytes) > automatic / STEP_DIVISOR) {
            yieldedBytes = wanted;
            if (configured == 0) {
                LOG.info(
                        "adjusted the default limit for queues on disk to the size of sessions and retained messages;"
                                + " storage.max-size={} snapshotBytes={}",
                        bytesMax(),
                        snapshotBytes);
            }
        }
    }

    /**
     * Returns how much may wait in the memory of owned buckets. Those messages do not count towards the limit, but each
     * replica has them in its snapshot, in the log, and in the space that is reserved for the next compaction.
     * Eviction cannot take them either, however old they are [eviction order].
     */
    long waitingBytesMax() {
        return Math.max(WAITING_BYTES_MIN, Math.min(automatic, nominalBytesMax()) / WAITING_DIVISOR);
    }

    /** Returns whether other data has left the automatic limit less than a tenth of its usual size. */
    boolean isSqueezed() {
        return configured == 0 && automatic < space.totalBytes() / 20;
    }

    private long safeBytesMax() {
        return (space.usableBytes() + queueFileBytes) / 3 * 2;
    }

    /** Returns the limit, or the size of the messages that fit on the volume if that is less. */
    long capacityBytes() {
        return Math.min(bytesMax(), volumeBytes());
    }

    /** Returns the size of the messages that fit on the volume. */
    long volumeBytes() {
        return Math.max(0, space.spareBytes() + queueFileBytes) / FILE_PERCENT * 100;
    }

    /** Like {@link #volumeBytes()}, but at least the stored messages and those that fit in the free space. */
    long volumeBytes(long storedBytes) {
        return Math.max(volumeBytes(), storedBytes + space.spareBytes() / FILE_PERCENT * 100);
    }

    /** Returns the free space that copies of a missing node's backlog must leave for new messages. */
    long failoverHeadroomBytes() {
        return Math.min(automatic, nominalBytesMax()) / FAILOVER_HEADROOM_DIVISOR;
    }

    boolean isVolumeFull() {
        QueueVolume.Space now = space;
        return now.usableBytes() < now.reserveBytes();
    }

    /** Returns the use from which this node could not take its part of a lost node's replicas, or is nearly full. */
    long warningBytes(ClusterLayout layout) {
        double share = Math.min(WARNING_PERCENT / 100.0, 1 / layout.growth(layout.nodes() - 1));
        return Math.max(1, Math.round(capacityBytes() * share * layout.growth(layout.fewestNodes())));
    }

    /** Returns what the operator can do for more capacity without restarting a node. */
    String advice() {
        long mebibytes = Math.min(safeBytesMax(), volumeBytes()) / 100 * 95 >> 20; // the log's size varies
        return mebibytes << 20 > bytesMax() / 100 * 105
                ? "Raise the limit with `covey configuration storage.max-size=" + mebibytes + "MiB`"
                : "Enlarge the volume or add a node";
    }
}
