package io.covey.cluster.replication;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntPredicate;

/**
 * Checks that all partitions are fully replicated, so that any one member may leave. A result is cached until the
 * partition's holders change. Thread-safe.
 */
public final class ReplicaCheck {
    private static final long TIMEOUT_MILLIS = 2_000;
    private static final int NEVER = -1;

    private final HazelcastInstance hazelcast;
    private final HazelcastBuckets buckets;
    private final PartitionHost host;

    /** Per partition: the {@link PartitionHost#holdersStamp} of the replicas that last confirmed. */
    private final AtomicLongArray confirmedHolders;

    /** Per partition: 1 if it has no bucket. */
    private final AtomicIntegerArray missing;

    public ReplicaCheck(HazelcastBuckets buckets, PartitionHost host) {
        this.hazelcast = buckets.member();
        this.buckets = buckets;
        this.host = host;
        confirmedHolders = new AtomicLongArray(buckets.partitionCount());
        missing = new AtomicIntegerArray(buckets.partitionCount());
        for (int partition = 0; partition < confirmedHolders.length(); partition++) {
            confirmedHolders.set(partition, NEVER);
        }
    }

    /**
     * Describes how many partitions are under-replicated, or returns the empty string. Blocks for up to two seconds.
     */
    public String behind() {
        try {
            int behind = poll(partition -> true);
            return behind == 0
                    ? ""
                    : behind + " of " + confirmedHolders.length() + " partitions do not have all their backups yet";
        } catch (HazelcastInstanceNotActiveException ended) {
            return "the Hazelcast member has shut down";
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }

    /**
     * Checks the partitions that this member owns or may own next, if their holders have changed. Blocks for up to two
     * seconds.
     *
     * @throws InterruptedException when interrupted
     */
    public void checkOwned() throws InterruptedException {
        poll(partition -> host.isReplica(hazelcast, partition));
    }

    /** Returns the number of owned partitions that may be under-replicated. Does not block. */
    public int behindHere() {
        int behind = 0;
        for (int partition = 0; partition < confirmedHolders.length(); partition++) {
            behind += !isConfirmed(partition) && buckets.isOwnedHere(partition) ? 1 : 0;
        }
        return behind;
    }

    /** A member that starts to accept partitions makes room for another replica, before any holder changes. */
    private boolean isConfirmed(int partition) {
        return missing.get(partition) == 0
                && confirmedHolders.get(partition) == host.holdersStamp(hazelcast, partition)
                && host.allReplicasPresent(hazelcast, partition);
    }

    /** Returns the number of partitions with a replica on this member. */
    public int heldHere() {
        int held = 0;
        for (int partition = 0; partition < confirmedHolders.length(); partition++) {
            held += host.isReplica(hazelcast, partition) ? 1 : 0;
        }
        return held;
    }

    /** A pending check of a partition, and its holders when it started. */
    private record PendingCheck(int partition, long holders, CompletionStage<Integer> answer) {}

    /** Checks the selected partitions and returns how many are under-replicated. */
    private synchronized int poll(IntPredicate which) throws InterruptedException {
        List<PendingCheck> all = new ArrayList<>();
        for (int partition = 0; partition < confirmedHolders.length(); partition++) {
            long holders = host.holdersStamp(hazelcast, partition);
            if (which.test(partition) && !isConfirmed(partition)) {
                all.add(new PendingCheck(
                        partition,
                        holders,
                        buckets.map().submitToKey(buckets.key(partition), new SyncReplicaProcessor(partition))));
            }
        }
        long limit = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        int behind = 0;
        for (PendingCheck asked : all) {
            int answer = answer(asked.answer, limit);
            if (answer != SyncReplicaProcessor.UNASSIGNED
                    && host.allReplicasPresent(hazelcast, asked.partition)
                    && host.holdersStamp(hazelcast, asked.partition) == asked.holders) {
                // Waiting does not help a partition without a bucket, so it does not count as behind.
                // LostPartitionRecovery
                // reports it.
                missing.set(asked.partition, answer == SyncReplicaProcessor.MISSING ? 1 : 0);
                confirmedHolders.set(asked.partition, asked.holders);
            } else {
                behind++;
            }
        }
        return behind;
    }

    private static int answer(CompletionStage<Integer> asked, long limitNanos) throws InterruptedException {
        try {
            return asked.toCompletableFuture().get(Math.max(1, limitNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException notConfirmed) {
            return SyncReplicaProcessor.UNASSIGNED;
        }
    }
}
