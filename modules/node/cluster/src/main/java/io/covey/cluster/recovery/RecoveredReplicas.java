package io.covey.cluster.recovery;

import com.hazelcast.core.IndeterminateOperationStateException;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.storage.RecoveredReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that this member brings into the cluster, from its disk or from an abandoned side of a split brain. A
 * replica is kept until the partition's owner and backups have the same or a newer version. If theirs is older, it is
 * replaced completely, as in any merge.
 *
 * <p>Confined to the thread of {@link LostPartitionRecovery}.
 */
final class RecoveredReplicas {
    /** Long enough for a stalled owner to be expelled and for its successor to respond. */
    private static final long ANSWER_SECONDS_MAX = 20;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.RecoveredReplicas");

    private final HazelcastBuckets buckets;
    private final ClusterStorage storage;
    private final SplitBrainReplicas split = new SplitBrainReplicas();

    /** The incarnations that the restored buckets refer to. */
    private final Set<Long> incarnations = new TreeSet<>();

    /**
     * The result of a comparison with the owners.
     *
     * @param missing partitions that have no bucket
     * @param behind partitions whose owner or backups are older than this member's replica
     */
    record ComparisonResult(Set<Integer> missing, Set<Integer> behind) {}

    RecoveredReplicas(HazelcastBuckets buckets, ClusterStorage storage) {
        this.buckets = buckets;
        this.storage = storage;
    }

    /**
     * Retains this member's buckets before it abandons its side of a split brain. Blocks on the partition threads, so
     * it must not run on one.
     */
    void take() {
        split.take(buckets);
    }

    /** Returns whether this member has no recovered replica that the cluster still needs. Thread-safe. */
    boolean isEmpty() {
        return storage.copies().isEmpty() && split.held().isEmpty();
    }

    /** Returns the newest recovered replica of each partition, or an empty list if there are none. */
    List<RecoveredReplica> all() {
        Map<Integer, Bucket> ofSplit = split.held();
        List<RecoveredReplica> ofDisk = storage.copies();
        if (ofSplit.isEmpty()) {
            return ofDisk;
        }
        List<RecoveredReplica> all = new ArrayList<>();
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            RecoveredReplica disk =
                    ofDisk.isEmpty() ? new RecoveredReplica(partition, null, null) : ofDisk.get(partition);
            Bucket mine = ofSplit.get(partition);
            ReplicaVersion theirs = disk.version();
            boolean newer = mine != null && (theirs == null || mine.version().compareTo(theirs.version()) >= 0);
            all.add(newer ? new RecoveredReplica(partition, mine, null) : disk);
        }
        return all;
    }

    /** Returns the incarnations referred to by the buckets that this member has sent to their owners. */
    Set<Long> incarnations() {
        return incarnations;
    }

    /** Releases the replicas of all other partitions, which the cluster already has. */
    void releaseExcept(Set<Integer> needed) {
        storage.releaseExcept(needed);
        split.releaseExcept(needed);
    }

    /**
     * Compares versions with the owners and sends them the replicas that are newer here. Blocks, with a timeout.
     *
     * @throws IllegalStateException if an owner does not respond; the caller retries
     * @throws InterruptedException when interrupted
     */
    ComparisonResult poll() throws InterruptedException {
        List<RecoveredReplica> copies = all();
        Map<Integer, CompletableFuture<Integer>> asked = new TreeMap<>();
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            RecoveredReplica copy = copies.isEmpty() ? null : copies.get(partition);
            BucketVersion version = copy == null ? BucketVersion.ZERO : versionToKeep(copy);
            asked.put(
                    partition,
                    buckets.map()
                            .submitToKey(buckets.key(partition), new CompareReplicasProcessor(version))
                            .toCompletableFuture());
        }
        ComparisonResult found = new ComparisonResult(new TreeSet<>(), new TreeSet<>());
        for (Map.Entry<Integer, CompletableFuture<Integer>> each : asked.entrySet()) {
            int partition = each.getKey();
            int state = answer(partition, each.getValue());
            if (state == CompareReplicasProcessor.ABSENT) {
                found.missing.add(partition);
            } else if (state == CompareReplicasProcessor.BEHIND
                    && !sendToOwner(copies.get(partition), "recovered a partition from this node's newer replica")) {
                found.behind.add(partition);
            }
        }
        return found;
    }

    /** Returns the version that the cluster must have before this member may vote. */
    static BucketVersion versionToKeep(RecoveredReplica copy) {
        ReplicaVersion onDisk = copy.isIntact() ? copy.version() : copy.undecodableVersion();
        return onDisk == null ? BucketVersion.ZERO : onDisk.version();
    }

    private static int answer(int partition, CompletableFuture<Integer> asked) throws InterruptedException {
        try {
            return asked.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException notConfirmed) {
            if (notConfirmed.getCause() instanceof IndeterminateOperationStateException) {
                return CompareReplicasProcessor.BEHIND; // a backup is behind; the restore also updates backups
            }
            throw new IllegalStateException("partition " + partition + " is temporarily unavailable", notConfirmed);
        } catch (TimeoutException late) {
            throw new IllegalStateException("the owner of partition " + partition + " did not respond in time", late);
        }
    }

    /**
     * Sends a replica to the owner and backups, and returns whether they now have that version or a newer one.
     * {@link #incarnations} then includes the incarnations that it refers to.
     *
     * @param logMessage the message to log
     */
    boolean sendToOwner(RecoveredReplica copy, String logMessage) {
        Bucket bucket = copy.bucket();
        if (bucket == null || !buckets.tryToRestore(copy.partition(), bucket)) {
            return false;
        }
        LOG.info("{}; partition={} version={}", logMessage, copy.partition(), bucket.version());
        for (long node : bucket.nodes()) {
            incarnations.add(node);
        }
        return true;
    }
}
