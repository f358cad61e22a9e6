package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.GroupCommand;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Tells growth by publishes, which may evict messages, from growth by replicas that arrive with a backlog, which must
 * not. Such a replica is provisional: it counts towards no eviction limit until the cluster is complete and balanced.
 * By then, the replicas that this node held for a missing node have left again. Thread-safe.
 */
final class ReplicaShare {
    private final AtomicReferenceArray<@Nullable WeakReference<Bucket>> buckets;
    private final Set<Integer> provisional = ConcurrentHashMap.newKeySet();
    private final SpillHost host;
    private final BucketMemoryTracker load;
    private final AtomicBoolean published = new AtomicBoolean();
    private volatile long arrivedAtNanos;
    private volatile boolean inherited;

    ReplicaShare(int partitions, SpillHost host, BucketMemoryTracker load) {
        this.buckets = new AtomicReferenceArray<>(partitions);
        this.host = host;
        this.load = load;
    }

    /** Checks whether a bucket is new on this node. Runs on the partition's thread, before its size is counted. */
    void observe(Bucket bucket, int partition) {
        WeakReference<Bucket> known = buckets.get(partition);
        if (known == null || !known.refersTo(bucket)) {
            buckets.set(partition, new WeakReference<>(bucket));
            arrived(bucket, partition);
        }
    }

    private synchronized void arrived(Bucket bucket, int partition) {
        if (bucket.statistics().queues().messages() > 0) {
            arrivedAtNanos = System.nanoTime();
            inherited = true;
            published.set(false);
            provisional.add(partition);
        }
    }

    /** Records a batch that a replica has applied. */
    void applied(Batch batch) {
        if (!published.get() && hasPublish(batch)) {
            published.set(true);
        }
        if (inherited && provisional.isEmpty() && load.bytes() < load.bytesMax()) {
            inherited = false;
        }
    }

    /** Returns whether a batch queues, retains or delays a message. */
    static boolean hasPublish(Batch batch) {
        for (int i = 0; i < batch.commands().size(); i++) {
            Command command = batch.commands().get(i);
            if (command instanceof Command.Append
                    || command instanceof Command.AppendToSinks
                    || command instanceof GroupCommand.Append
                    || command instanceof DelayedCommand.Store
                    || command instanceof Command.StoreRetained retained
                            && retained.message().payload().length > 0) {
                return true;
            }
        }
        return false;
    }

    private boolean isBalanced() {
        return host.layout().wasBalancedAfter(arrivedAtNanos);
    }

    /** Returns whether a lack of memory may be due to replicas that have arrived with a backlog. */
    boolean isMemoryInherited() {
        return inherited;
    }

    /** Returns whether a message was published since the last call. */
    boolean takePublished() {
        return published.getAndSet(false);
    }

    boolean hasPublished() {
        return published.get();
    }

    /** Returns when the last replica arrived with a backlog. */
    long arrivedAtNanos() {
        return arrivedAtNanos;
    }

    boolean isProvisional(int partition) {
        return provisional.contains(partition);
    }

    /**
     * Counts the provisional replicas from now on, if the cluster is balanced and they are copied. The size of their
     * shared messages is unknown before. Returns whether there were any.
     *
     * @param comparedAtNanos a time after which all partitions were compared with their chunks
     */
    synchronized boolean admit(List<SpilledPartition> partitions, long comparedAtNanos) {
        boolean due = !provisional.isEmpty()
                && comparedAtNanos - arrivedAtNanos > 0
                && isBalanced()
                && provisional.stream().allMatch(each -> partitions.get(each).missingMessages() == 0);
        if (due) {
            provisional.clear();
        }
        return due;
    }
}
