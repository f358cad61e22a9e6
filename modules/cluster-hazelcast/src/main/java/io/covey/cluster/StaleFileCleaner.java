package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files of partitions that no longer have a replica on this member. The files are kept until all current
 * replicas have the partition on disk, since they may be the only copy that would survive a power failure.
 *
 * <p>Runs on its own thread once the cluster is formed.
 */
final class StaleFileCleaner {
    private static final long PERIOD_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(StaleFileCleaner.class);

    private final HazelcastInstance hazelcast;
    private final HazelcastBuckets buckets;
    private final PartitionHost host;
    private final BooleanSupplier recovered;
    private final PeriodicTask loop = new PeriodicTask("covey-leftovers", PERIOD_MILLIS, this::runOnce);

    /** @param recovered whether the owners have adopted this member's newer replicas. No files are deleted before that */
    StaleFileCleaner(HazelcastBuckets buckets, PartitionHost host, BooleanSupplier recovered) {
        this.recovered = recovered;
        this.hazelcast = buckets.member();
        this.buckets = buckets;
        this.host = host;
    }

    void start() {
        loop.start();
    }

    void stop() {
        loop.stop();
    }

    /** Checks every partition once. */
    void runOnce() {
        for (int partition = 0; partition < buckets.partitionCount() && !loop.isStopped(); partition++) {
            if (recovered.getAsBoolean()
                    && host.storage().mayHold(partition)
                    && !host.isReplica(hazelcast, partition)) {
                drop(partition);
            }
        }
    }

    private void drop(int partition) {
        try {
            if (!buckets.map().executeOnKey(buckets.key(partition), EnsureReplicaProcessor.check(partition))) {
                return;
            }
        } catch (HazelcastInstanceNotActiveException ended) {
            throw ended;
        } catch (RuntimeException transientFailure) {
            LOG.debug("the replicas of a partition are not on disk yet; partition={}", partition, transientFailure);
            return;
        }
        buckets.onPartitionThread(partition, () -> {
            if (!host.isReplica(hazelcast, partition)) {
                LOG.info(
                        "deleted a stale replica from disk, the partition is replicated on other nodes; partition={}",
                        partition);
                host.storage().journal().forget(partition);
            }
        });
    }
}
