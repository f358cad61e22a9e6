package io.covey.cluster.recovery;

import com.hazelcast.core.HazelcastInstance;
import io.covey.bucket.Bucket;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.replication.BucketProcessor;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.PartitionHost;
import io.covey.cluster.replication.PartitionLocator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains the buckets that this member held, as owner or backup, on the side of a split brain that it abandons. A
 * bucket is kept until the owner and backups on the other side have the same or a newer version.
 *
 * <p>If the other side has no bucket for a partition, one replica alone cannot be known to be the newest.
 * {@link LostPartitionRecovery} then chooses one (ADR 0014).
 */
final class SplitBrainReplicas {
    private static final long TAKE_SECONDS_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.SplitBrainReplicas");

    /** Replaced, never modified. */
    private volatile Map<Integer, Bucket> held = Map.of();

    /** Returns the retained buckets by partition, as an immutable map. Thread-safe. */
    Map<Integer, Bucket> held() {
        return held;
    }

    /**
     * Retains this member's buckets. Call before Hazelcast clears its partitions. No bucket changes meanwhile: this
     * node may no longer change those that it owns, and owners on an abandoned side send no batches to backups. Blocks
     * on the partition threads, with a timeout, so it must not run on one.
     */
    void take(HazelcastBuckets buckets) {
        HazelcastInstance member = buckets.member();
        PartitionHost host = PartitionHost.of(member);
        PartitionLocator locator = BucketProcessor.requireInjected(host.locator());
        Map<Integer, Bucket> taken = new ConcurrentHashMap<>();
        CountDownLatch looked = new CountDownLatch(buckets.partitionCount());
        for (int each = 0; each < buckets.partitionCount(); each++) {
            int partition = each;
            buckets.onPartitionThread(partition, () -> {
                try {
                    BucketHolder holder = host.isReplica(member, partition) ? locator.holder(partition) : null;
                    Bucket bucket = holder == null ? null : holder.bucket();
                    if (bucket != null) {
                        taken.put(partition, bucket);
                    }
                } finally {
                    looked.countDown();
                }
            });
        }
        try {
            if (!looked.await(TAKE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.error("timed out saving this node's replicas before a split-brain merge: partition threads"
                        + " were busy");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        // A bucket from an earlier merge may not have reached its owner yet.
        Map<Integer, Bucket> all = new HashMap<>(held);
        taken.forEach((partition, bucket) -> all.merge(partition, bucket, SplitBrainReplicas::newer));
        held = Map.copyOf(all);
    }

    private static Bucket newer(Bucket one, Bucket other) {
        return other.version().compareTo(one.version()) >= 0 ? other : one;
    }

    /** Releases the buckets of all other partitions, which the cluster already has. */
    void releaseExcept(Set<Integer> needed) {
        Map<Integer, Bucket> known = held;
        if (!needed.containsAll(known.keySet())) {
            Map<Integer, Bucket> still = new HashMap<>(known);
            still.keySet().retainAll(needed);
            held = Map.copyOf(still);
        }
    }
}
