package io.covey.cluster;

import io.covey.storage.RecoveredReplica;
import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The large buckets that this member has recovered from its disk and that the cluster no longer needs. If the member gets
 * such a partition, it only has to apply the batches that it has missed. The references are soft, so a full heap drops
 * them. Thread-safe.
 */
public final class SpareReplicas {
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Map<Integer, Spare> spares = new ConcurrentHashMap<>();

    private record Spare(SoftReference<RecoveredReplica> replica, long sinceNanos) {}

    /** Adds a bucket that no other code uses any more. */
    void add(RecoveredReplica replica) {
        spares.put(replica.partition(), new Spare(new SoftReference<>(replica), System.nanoTime()));
    }

    /** Removes and returns a partition's replica, which may be encoded, or null. */
    public @Nullable RecoveredReplica take(int partition) {
        Spare spare = spares.remove(partition);
        return spare == null ? null : spare.replica.get();
    }

    /** Like {@link #take}, but keeps the replica. */
    public @Nullable RecoveredReplica peek(int partition) {
        Spare spare = spares.get(partition);
        return spare == null ? null : spare.replica.get();
    }

    /** Drops all buckets, because this member gets no further partitions. */
    public void clear() {
        spares.clear();
    }

    public boolean contains(int partition) {
        return spares.containsKey(partition);
    }

    /** Drops the buckets that no migration has used in time. Call it periodically. */
    public void expire() {
        spares.values().removeIf(spare -> System.nanoTime() - spare.sinceNanos >= KEPT_NANOS);
    }
}
