package io.covey.bucket.batch;

import io.covey.bucket.model.BucketVersion;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the batches that a backup received after a gap, until the missing batch is retried. Without it, the backup
 * would gain one batch per retry while the owner gains one from the sender that was just confirmed, and would stay
 * behind for as long as the senders are busy. The buffer is not part of the bucket's state, and a buffered batch is not
 * confirmed. Confined to the partition's thread.
 */
public final class ReorderBuffer {
    /** The capacity. A batch that does not fit is applied when its sender retries it. */
    static final long BYTES_MAX = 1 << 20;

    /** The entries by the batch count of the version that they follow. */
    private final TreeMap<Long, AppliedBatch> entries = new TreeMap<>();

    private long bytes;

    public ReorderBuffer() {}

    /** Buffers a batch if it is ahead of the replica's version. When full, evicts the batches furthest ahead. */
    public void add(Batch batch, ReplicationStep step, BucketVersion current) {
        AppliedBatch entry = new AppliedBatch(batch, step);
        long size = entry.sizeBytes();
        if (step.before().number() <= current.number() || size > BYTES_MAX) {
            return;
        }
        AppliedBatch replaced = entries.put(step.before().number(), entry);
        bytes += size - (replaced == null ? 0 : replaced.sizeBytes());
        while (bytes > BYTES_MAX) {
            bytes -= entries.pollLastEntry().getValue().sizeBytes();
        }
    }

    /** Removes and returns the batch that follows the version, or null. Discards the batches that cannot follow. */
    public @Nullable AppliedBatch poll(BucketVersion current) {
        while (!entries.isEmpty() && entries.firstKey() <= current.number()) {
            AppliedBatch first = entries.pollFirstEntry().getValue();
            bytes -= first.sizeBytes();
            if (first.step().before().equals(current)) {
                return first;
            }
        }
        return null;
    }

    public void clear() {
        if (bytes > 0) {
            entries.clear();
            bytes = 0;
        }
    }
}
