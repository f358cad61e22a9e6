package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntPredicate;

/**
 * Checks whether all partitions have all their copies, by asking the members that hold them. Then any one member may go. An answer counts for as long as the
 * partition's replicas stay where they are. From any thread.
 */
final class ReplicaCheck {
    private static final long PATIENCE_MILLIS = 2_000;
    private static final int NEVER = -1;

    private final HazelcastInstance hazelcast;
    private final HazelcastBuckets buckets;
    private final PartitionHost host;

    /** For each partition: the version of the assignment under which all replicas had confirmed. */
    private final AtomicIntegerArray followedUnder;

    /** For each partition: 1 where it has no bucket. */
    private final AtomicIntegerArray missing;

    ReplicaCheck(HazelcastBuckets buckets, PartitionHost host) {
        this.hazelcast = buckets.member();
        this.buckets = buckets;
        this.host = host;
        followedUnder = new AtomicIntegerArray(buckets.partitionCount());
        missing = new AtomicIntegerArray(buckets.partitionCount());
        for (int partition = 0; partition < followedUnder.length(); partition++) {
            followedUnder.set(partition, NEVER);
        }
    }

    /** Tells, in words, how many partitions lack copies; the empty string where none does. Blocks for up to two seconds. */
    String behind() {
        try {
            int behind = look(partition -> true);
            return behind == 0
                    ? ""
                    : behind + " of " + followedUnder.length() + " partitions do not have their " + host.backupCount()
                            + " backups yet";
        } catch (HazelcastInstanceNotActiveException ended) {
            return "the cluster's member has ended";
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }

    /**
     * Asks the replicas of the partitions that this member owns, where these have moved since the last answer. Blocks for up to two seconds.
     *
     * @throws InterruptedException when interrupted
     */
    void lookAtOwned() throws InterruptedException {
        look(buckets::isOwnedHere);
    }

    /** How many of the partitions that this member owns may lack a copy. Does not block. */
    int behindHere() {
        int behind = 0;
        for (int partition = 0; partition < followedUnder.length(); partition++) {
            boolean known = missing.get(partition) == 0
                    && followedUnder.get(partition) == host.assignmentVersion(hazelcast, partition);
            behind += !known && buckets.isOwnedHere(partition) ? 1 : 0;
        }
        return behind;
    }

    /** How many partitions have a replica here. */
    int heldHere() {
        int held = 0;
        for (int partition = 0; partition < followedUnder.length(); partition++) {
            held += host.isReplica(hazelcast, partition) ? 1 : 0;
        }
        return held;
    }

    /** A question to a partition's replicas, and the assignment's version at that time. */
    private record Asked(int partition, int assignment, CompletionStage<Integer> answer) {}

    /** How many of these partitions lack a copy. */
    private synchronized int look(IntPredicate which) throws InterruptedException {
        List<Asked> all = new ArrayList<>();
        for (int partition = 0; partition < followedUnder.length(); partition++) {
            int assignment = host.assignmentVersion(hazelcast, partition);
            if (which.test(partition) && (followedUnder.get(partition) != assignment || missing.get(partition) != 0)) {
                all.add(new Asked(
                        partition,
                        assignment,
                        buckets.map().submitToKey(buckets.key(partition), new SyncReplicaProcessor(partition))));
            }
        }
        long limit = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        int behind = 0;
        for (Asked asked : all) {
            int answer = answer(asked.answer, limit);
            if (answer != SyncReplicaProcessor.UNASSIGNED
                    && host.assignmentVersion(hazelcast, asked.partition) == asked.assignment) {
                // Waiting does not help a partition without a bucket, so it does not count as behind.
                // LostPartitionRecovery
                // reports it.
                missing.set(asked.partition, answer == SyncReplicaProcessor.MISSING ? 1 : 0);
                followedUnder.set(asked.partition, asked.assignment);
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
