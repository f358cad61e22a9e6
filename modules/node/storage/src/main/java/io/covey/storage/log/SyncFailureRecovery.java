package io.covey.storage.log;

import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.disk.PageCacheState;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites all buckets from memory after a failed fsync. Linux reports such a failure only once: it may discard the
 * dirty pages and report success for the next fsync, so the existing files cannot be trusted. The node acknowledges
 * nothing until every bucket is written to a new file and synced. If that fsync fails too, the disk is declared
 * unusable (ADR 0016).
 *
 * <p>Modified by the {@link LogSyncer}'s thread. {@link #markWritten} and the query methods are thread-safe.
 */
final class SyncFailureRecovery {
    /**
     * How long to wait for buckets that receive no batches. A bucket in use gets a batch every second, so the remaining
     * ones are unused replicas.
     */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.SyncFailureRecovery");

    private final Disk disk;
    private final SegmentLog log;
    private final StorageSettings settings;
    private final StorageEvents events;
    private final PartitionFiles[] filesOf;
    /** The partitions whose buckets have not been rewritten yet. */
    private final Set<Integer> unwritten = ConcurrentHashMap.newKeySet();

    private volatile boolean active;
    private boolean begun;
    private long begunNanos;
    private boolean unusable;

    SyncFailureRecovery(
            Disk disk, SegmentLog log, StorageSettings settings, StorageEvents events, PartitionFiles[] filesOf) {
        this.disk = disk;
        this.log = log;
        this.settings = settings;
        this.events = events;
        this.filesOf = filesOf;
    }

    /** Returns whether a recovery is in progress, during which the node must not acknowledge anything. */
    boolean isActive() {
        return active;
    }

    /** Returns whether this partition's bucket must still be written. */
    boolean awaits(int partition) {
        return unwritten.contains(partition);
    }

    /** Records that a partition's bucket has been rewritten, or is no longer on this node. */
    void markWritten(int partition) {
        unwritten.remove(partition);
    }

    /** Starts a recovery after a failed fsync, or declares the disk unusable if the fsync was part of a recovery. */
    void begin(IOException failure) {
        events.failed("sync");
        if (active && !isDiskFull(failure)) {
            declareUnusable(failure);
            return;
        }
        if (!active) {
            LOG.error(
                    "fsync failed, recent writes may be lost on disk; pausing acknowledgements until all buckets are"
                            + " rewritten from memory; directory={} cause={}",
                    disk,
                    NioDisk.reason(failure));
        }
        active = true;
        begun = false;
        events.syncRecovering(true);
        PageCacheState.markSyncFailed(disk);
    }

    /** Starts a new log segment unless that is already done. Returns whether the new files can be synced. */
    boolean tryBegin() {
        if (unusable) {
            return false;
        }
        if (!begun) {
            try {
                log.startOver();
            } catch (IOException failure) {
                if (!isDiskFull(failure)) {
                    declareUnusable(failure);
                }
                return false;
            }
            for (int partition = 0; partition < filesOf.length; partition++) {
                filesOf[partition].distrust();
                if (filesOf[partition].isInUse()) {
                    unwritten.add(partition);
                }
            }
            begunNanos = System.nanoTime();
            begun = true;
        }
        return true;
    }

    /** Returns whether all buckets have been rewritten, so that the next fsync completes the recovery. */
    boolean isWritten() {
        return active && begun && (unwritten.isEmpty() || System.nanoTime() - begunNanos > TIMEOUT_NANOS);
    }

    /** Completes the recovery once all new files are synced. */
    void end() throws IOException {
        PageCacheState.write(disk);
        unwritten.clear();
        events.syncRecovering(false);
        active = false; // cleared last, so that writers resume only after the event is reported
        LOG.info("all buckets rewritten and synced, resuming acknowledgements; directory={}", disk);
    }

    private void declareUnusable(IOException failure) {
        if (!unusable) {
            unusable = true;
            events.unusable("storage.directory: " + disk + " has failed: " + NioDisk.reason(failure)
                    + "; rewriting the buckets from memory also failed. Check the device (dmesg), then restart the"
                    + " node: it recovers what is left on this disk or, on a new disk, from the other nodes'"
                    + " replicas or a backup");
        }
    }

    /**
     * Returns whether the fsync failed only because the disk is full. Some file systems do not detect that until the
     * fsync.
     */
    private boolean isDiskFull(IOException failure) {
        String reason = String.valueOf(failure.getMessage());
        if (reason.contains("No space left") || reason.contains("quota exceeded")) {
            return true;
        }
        try {
            return disk.usableBytes() < Math.min(settings.reserveBytes(), settings.segmentBytes());
        } catch (IOException unknown) {
            return false;
        }
    }
}
