package io.covey.cluster.scaling;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.covey.cluster.PeriodicTask;
import io.covey.cluster.replication.EnsureReplicaProcessor;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.PartitionHost;
import io.covey.grid.GridMember;
import io.covey.storage.chunk.PartitionChunks;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files of partitions that no longer have a replica on this member. The files are kept until all current
 * replicas have synced the partition, since they may be the only copy that would survive a power failure.
 * The bucket is deleted first, because its records would block log compaction while the chunks are being copied.
 *
 * <p>Runs on its own thread once the cluster is formed.
 */
public final class StaleFileCleaner {
    private static final long PERIOD_MILLIS = 5_000;

    /** A member that gets no partition for this many runs, about two minutes, is not going to get any. */
    private static final int RUNS_WITHOUT_REPLICAS_MAX = 24;

    /** Spare replicas count towards no memory limit. Half a minute is longer than the pause between two migrations. */
    private static final int SETTLED_RUNS_WITH_SPARES_MAX = 6;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.StaleFileCleaner");

    private final HazelcastInstance hazelcast;
    private final HazelcastBuckets buckets;
    private final PartitionHost host;
    private final BooleanSupplier recovered;
    private final PeriodicTask loop = new PeriodicTask("covey-leftovers", PERIOD_MILLIS, this::runOnce);
    private long assignments = -1;
    private boolean hadReplicas;
    private int runsWithoutReplicas;
    private int settledRuns;

    /** @param recovered whether files may be deleted: the owners have adopted this member's newer replicas, and it does not
     *     keep its files for a restart */
    public StaleFileCleaner(HazelcastBuckets buckets, PartitionHost host, BooleanSupplier recovered) {
        this.recovered = recovered;
        this.hazelcast = buckets.member();
        this.buckets = buckets;
        this.host = host;
    }

    public void start() {
        loop.start();
    }

    public void stop() {
        loop.stop();
    }

    /** Checks every partition once. */
    public void runOnce() {
        host.storage().spares().expire();
        host.replicas().expire();
        boolean settled = isSettled();
        for (int partition = 0; partition < buckets.partitionCount() && !loop.isStopped(); partition++) {
            if (isStale(partition) && host.storage().mayHold(partition) && !mayContinue(partition, settled)) {
                dropBucket(partition);
            }
        }
        settledRuns = settled && recovered.getAsBoolean() ? settledRuns + 1 : 0;
        if (settledRuns == SETTLED_RUNS_WITH_SPARES_MAX) {
            host.storage().spares().clear();
        }
        for (int partition = 0; settled && partition < buckets.partitionCount() && !loop.isStopped(); partition++) {
            if (isStale(partition) && !chunks(partition).isEmpty()) {
                dropChunks(partition);
            }
        }
    }

    /**
     * Returns whether no partition has migrated since the last run, and this member has had its share. Until then, a
     * restarted member may get partitions back, and would have to copy their chunks again.
     */
    private boolean isSettled() {
        long before = assignments;
        assignments = 0;
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            assignments += host.assignmentVersion(hazelcast, partition);
            hadReplicas |= host.isReplica(hazelcast, partition);
        }
        return assignments == before && (hadReplicas || ++runsWithoutReplicas > RUNS_WITHOUT_REPLICAS_MAX);
    }

    /** Returns whether a migration may bring the partition back and append to its files. They block log compaction. */
    private boolean mayContinue(int partition, boolean settled) {
        return !host.storage().isFull()
                && (host.replicas().isPreparing(partition)
                        || (!settled && host.storage().spares().contains(partition)));
    }

    private boolean isStale(int partition) {
        return recovered.getAsBoolean() && !host.isReplica(hazelcast, partition);
    }

    private PartitionChunks chunks(int partition) {
        return host.spill().store().of(partition);
    }

    private void dropBucket(int partition) {
        if (!confirms(partition, EnsureReplicaProcessor.check(partition))) {
            return;
        }
        buckets.onPartitionThread(partition, () -> {
            // The log is the only durable copy of chunks that are not written yet.
            if (!host.isReplica(hazelcast, partition) && chunks(partition).isSpillWritten()) {
                LOG.info(
                        "deleted a stale replica from disk, the partition is replicated on other nodes; partition={}",
                        partition);
                host.storage().journal().forget(partition);
            }
        });
    }

    private void dropChunks(int partition) {
        if (!areCopied(partition) || !confirms(partition, EnsureReplicaProcessor.checkWithChunks(partition))) {
            return;
        }
        buckets.onPartitionThread(partition, () -> {
            if (!host.isReplica(hazelcast, partition)) {
                LOG.info("deleted queued messages that other nodes have copied; partition={}", partition);
                chunks(partition).releaseAll();
            }
        });
    }

    /** Polls the replicas first, because Hazelcast sends the whole bucket again to a backup that fails a check. */
    private boolean areCopied(int partition) {
        try {
            return host.chunkExchange().areReplicasComplete(GridMember.of(hazelcast), partition);
        } catch (IOException unknown) {
            LOG.debug("a replica did not report its progress; partition={} cause={}", partition, unknown.getMessage());
            return false;
        }
    }

    private boolean confirms(int partition, EnsureReplicaProcessor check) {
        try {
            return buckets.map().executeOnKey(buckets.key(partition), check) && buckets.syncReplicas(partition);
        } catch (HazelcastInstanceNotActiveException ended) {
            throw ended;
        } catch (RuntimeException transientFailure) {
            LOG.debug("the replicas of a partition are not on disk yet; partition={}", partition, transientFailure);
            return false;
        }
    }
}
