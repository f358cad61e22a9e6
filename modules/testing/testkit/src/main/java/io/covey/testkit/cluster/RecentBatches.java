package io.covey.testkit.cluster;

import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The model of a replica's tail: its latest batches, with which an older copy on another node catches up. */
final class RecentBatches {
    /** The batches by the batch count of the version that they follow. A retry can fill a gap. */
    private final TreeMap<Long, AppliedBatch> batches = new TreeMap<>();

    private long bytes;

    /** Adds a batch that the replica has, and evicts the oldest ones beyond the limit. */
    void add(AppliedBatch applied, long bytesMax) {
        AppliedBatch replaced = batches.put(applied.step().before().number(), applied);
        bytes += applied.sizeBytes() - (replaced == null ? 0 : replaced.sizeBytes());
        while (bytes > bytesMax) {
            bytes -= batches.pollFirstEntry().getValue().sizeBytes();
        }
    }

    /** Returns the batches that lead from one state to another, or null if any is missing or the states have diverged. */
    @Nullable
    List<AppliedBatch> between(ReplicaVersion from, ReplicaVersion to) {
        List<AppliedBatch> tail = new ArrayList<>();
        ReplicaVersion reached = from;
        while (!reached.equals(to)) {
            AppliedBatch next = batches.get(reached.version().number());
            if (next == null || !reached.precedes(next.step())) {
                return null;
            }
            tail.add(next);
            reached = ReplicaVersion.after(next.step());
        }
        return tail;
    }

    void clear() {
        batches.clear();
        bytes = 0;
    }
}
