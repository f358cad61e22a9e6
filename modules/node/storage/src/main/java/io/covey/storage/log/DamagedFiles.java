package io.covey.storage.log;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The log segments and snapshots in which the {@link Scrubber} has found damage. The buckets in memory are intact, so
 * the {@link Compactor} repairs both kinds with new snapshots. Thread-safe.
 */
final class DamagedFiles {
    /** An attempt can block compaction for seconds, if a bucket is unavailable. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final SegmentLog log;
    private final PartitionFiles[] filesOf;
    private final Set<SegmentLog.Segment> segments = ConcurrentHashMap.newKeySet();

    /** The position of the damaged snapshot, by partition. */
    private final Map<Integer, Long> snapshots = new ConcurrentHashMap<>();

    private volatile long nextAttemptNanos = System.nanoTime();

    DamagedFiles(SegmentLog log, PartitionFiles[] filesOf) {
        this.log = log;
        this.filesOf = filesOf;
    }

    void add(SegmentLog.Segment segment) {
        segments.add(segment);
        nextAttemptNanos = System.nanoTime();
    }

    void addSnapshot(int partition, long position) {
        snapshots.put(partition, position);
        nextAttemptNanos = System.nanoTime();
    }

    /** Records a new snapshot. That of an idle log has the position of the one that it replaces. */
    void snapshotWritten(int partition) {
        snapshots.remove(partition);
    }

    /**
     * Replaces the damaged snapshots, and closes a damaged active segment. Called by the compactor's thread.
     *
     * @return whether a compaction must follow, to delete damaged segments
     */
    boolean repair(SnapshotSchedule.Writer writer) throws IOException {
        segments.removeIf(SegmentLog.Segment::isDeleted);
        snapshots.keySet().removeIf(partition -> !hasDamagedSnapshot(partition));
        if (System.nanoTime() - nextAttemptNanos < 0) {
            return false;
        }
        nextAttemptNanos = System.nanoTime() + (segments.isEmpty() && snapshots.isEmpty() ? 0 : RETRY_NANOS);
        for (SegmentLog.Segment segment : segments) {
            log.retire(segment);
        }
        for (int partition : snapshots.keySet()) {
            if (filesOf[partition].isInUse()) {
                writer.write(partition);
            }
        }
        return !segments.isEmpty();
    }

    /** Returns whether a restart would need a damaged file for this partition. */
    boolean affects(int partition) {
        long replayedFrom = filesOf[partition].snapshotPosition();
        return hasDamagedSnapshot(partition)
                || (filesOf[partition].mayExist()
                        && segments.stream().anyMatch(segment -> !segment.isDeleted() && segment.end() > replayedFrom));
    }

    private boolean hasDamagedSnapshot(int partition) {
        Long position = snapshots.get(partition);
        return position != null && position == filesOf[partition].snapshotPosition();
    }
}
