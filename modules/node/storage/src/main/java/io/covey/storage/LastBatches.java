package io.covey.storage;

import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.ByteReader;
import io.covey.storage.format.PayloadPool;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last consecutive batches of a partition in the log, with which another disk catches up after a full restart. They
 * may precede the snapshot: the node that stops last writes its snapshots after batches that the others have missed.
 */
public final class LastBatches {
    /** The batches may take this fraction of their snapshot's size, or the minimum. */
    private static final int SNAPSHOT_BYTES_PER_KEPT_BYTE = 8;

    private static final int KEPT_BYTES_MIN = 32 << 10;

    /** The estimated heap size of an entry without its batch. */
    private static final int ENTRY_BYTES = 192;

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private @Nullable ReplicationStep last;
    private long bytes;

    @SuppressWarnings("ArrayRecordComponent") // never changed
    private record Entry(ReplicationStep step, byte[] batch) {
        AppliedBatch decode() {
            return new AppliedBatch(
                    BatchCodec.readBatch(new ByteReader(batch).with(PayloadPool.payloadReader())), step);
        }
    }

    /**
     * Adds the partition's next batch record, without decoding its commands.
     *
     * @param sameLimits whether the record is a {@link LogFormat#BATCH_WITH_SAME_LIMITS}
     * @param body the record after its partition number
     */
    public void add(boolean sameLimits, ByteReader body, long snapshotBytes) {
        ReplicationStep before = last;
        if (sameLimits && before == null) {
            return;
        }
        ReplicationStep step = ReplicationStep.read(body, sameLimits && before != null ? before.limits() : null);
        if (before != null && ReplicaVersion.after(before).equals(ReplicaVersion.after(step))) {
            return; // a retry
        }
        if (before != null && !ReplicaVersion.after(before).precedes(step)) {
            dropUntil(0);
            if (sameLimits) {
                last = null; // a missing record may have changed the limits
                return;
            }
        }
        last = step;
        long bytesMax = Math.max(KEPT_BYTES_MIN, snapshotBytes / SNAPSHOT_BYTES_PER_KEPT_BYTE);
        // The other disk's replica is upgraded at startup, after which an older batch no longer applies to it.
        boolean usable = step.format() >= FormatVersion.OLDEST && ENTRY_BYTES + (long) body.remaining() <= bytesMax;
        if (usable) {
            bytes += ENTRY_BYTES + (long) body.remaining();
            entries.add(new Entry(step, body.raw(body.remaining())));
        }
        dropUntil(usable ? bytesMax : 0);
    }

    private void dropUntil(long bytesMax) {
        while (bytes > bytesMax) {
            bytes -= ENTRY_BYTES + (long) entries.remove().batch.length;
        }
    }

    /** Returns the batches that lead from one state to another, or null if they are not all here. */
    @Nullable
    List<AppliedBatch> between(BucketVersion from, @Nullable ReplicaVersion to) {
        List<AppliedBatch> missing = entries.stream()
                .dropWhile(each -> !each.step.before().equals(from))
                .map(Entry::decode)
                .toList();
        return missing.isEmpty()
                        || !ReplicaVersion.after(missing.getLast().step()).equals(to)
                ? null
                : missing;
    }
}
