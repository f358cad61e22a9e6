package io.covey.storage;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes all buckets anew after a sync has failed. Linux reports such a failure only once: it may drop the written data, and still answer the next sync of
 * the same file with success. So the files cannot be trusted any more. But each bucket is whole in memory. Until all of them are written to new files and
 * these are synced, the node acknowledges nothing. If a sync of the new files fails too, the node gives the disk up (ADR 0016).
 *
 * <p>The {@link LogSyncer}'s thread changes this object. Any thread may call {@link #markWritten} and the methods that only ask.
 */
final class SyncFailureRecovery {
    /** How long to wait for buckets without batches. A bucket in use gets a batch each second, so these are copies that the node does not use. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger(SyncFailureRecovery.class);

    private final Disk disk;
    private final SegmentLog log;
    private final StorageSettings settings;
    private final StorageEvents events;
    private final PartitionFiles[] filesOf;
    /** Partitions whose buckets are not in a new file yet. */
    private final Set<Integer> unwritten = ConcurrentHashMap.newKeySet();

    private volatile boolean on;
    private boolean begun;
    private long begunNanos;
    private boolean givenUp;

    SyncFailureRecovery(
            Disk disk, SegmentLog log, StorageSettings settings, StorageEvents events, PartitionFiles[] filesOf) {
        this.disk = disk;
        this.log = log;
        this.settings = settings;
        this.events = events;
        this.filesOf = filesOf;
    }

    /** Whether a renewal runs, so that the node must not acknowledge anything. */
    boolean isOn() {
        return on;
    }

    /** Whether this partition's bucket must still be written. */
    boolean awaits(int partition) {
        return unwritten.contains(partition);
    }

    /** Notes that a partition's bucket is written to a new file, or that this node has none any more. */
    void markWritten(int partition) {
        unwritten.remove(partition);
    }

    /** Begins a renewal because a sync has failed; gives the disk up if that was a sync of a renewal. */
    void begin(IOException failure) {
        events.failed("sync");
        if (on && !isForWantOfSpace(failure)) {
            giveUp(failure);
            return;
        }
        if (!on) {
            LOG.error(
                    "a sync has failed, and what was written since the last one may be lost on the disk: nothing is"
                            + " acknowledged until all buckets are written anew from memory; directory={} cause={}",
                    disk,
                    NioDisk.reason(failure));
        }
        on = true;
        begun = false;
        events.renewing(true);
        BootMark.distrust(disk);
    }

    /** Lets the log begin a new file, unless it already has. Returns whether the new files can be synced. */
    boolean tryBegin() {
        if (givenUp) {
            return false;
        }
        if (!begun) {
            try {
                log.startOver();
            } catch (IOException failure) {
                if (!isForWantOfSpace(failure)) {
                    giveUp(failure);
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

    /** Whether all buckets are written to new files, so that the next sync ends the renewal. */
    boolean isWritten() {
        return on && begun && (unwritten.isEmpty() || System.nanoTime() - begunNanos > PATIENCE_NANOS);
    }

    /** Ends the renewal, because all new files are synced. */
    void end() throws IOException {
        BootMark.write(disk);
        unwritten.clear();
        events.renewing(false);
        on = false; // whoever may write again has heard of it
        LOG.info("all buckets are written anew and synced, the node goes on; directory={}", disk);
    }

    private void giveUp(IOException failure) {
        if (!givenUp) {
            givenUp = true;
            events.unusable("storage.directory: " + disk + " fails: " + NioDisk.reason(failure)
                    + "; what is in memory could not be written anew either. Look at the device (dmesg), then start the"
                    + " node again: it goes on from what the disk still has, or on another disk from the other nodes'"
                    + " copies or a backup");
        }
    }

    /** Whether the sync has failed only because the disk is full. Some file systems notice that no earlier. */
    private boolean isForWantOfSpace(IOException failure) {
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
