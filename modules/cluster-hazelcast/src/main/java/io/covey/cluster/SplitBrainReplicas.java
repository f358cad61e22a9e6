package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;
import io.covey.bucket.Bucket;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the buckets that this member held, as owner or as backup, on a side of a split that the member has given up. The member keeps a bucket until
 * the owner and the backups on the other side have that bucket or a newer one.
 *
 * <p>Where the other side has no bucket of a partition, nobody can tell from one copy whether it is the newest. {@link LostPartitionRecovery} decides then
 * which copy is used (ADR 0014).
 */
final class SplitBrainReplicas {
    private static final long TAKE_SECONDS_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger(SplitBrainReplicas.class);

    /** Not changed in place. */
    private volatile Map<Integer, Bucket> held = Map.of();

    /** The kept buckets by partition. The map must not be modified. From any thread. */
    Map<Integer, Bucket> held() {
        return held;
    }

    /**
     * Keeps what this member holds; to be called before Hazelcast clears the member's partitions. No bucket changes meanwhile: this member's node has
     * lost its right to change what it owns, and owners send no batches to backups once their side of the split has given up. Blocks for the
     * partitions' threads, within a bound, so it must not run on one of them.
     */
    void take(HazelcastBuckets buckets) {
        HazelcastInstance member = buckets.member();
        PartitionHost host = PartitionHost.of(member);
        PartitionLocator places = BucketProcessor.given(host.places());
        Map<Integer, Bucket> taken = new ConcurrentHashMap<>();
        CountDownLatch looked = new CountDownLatch(buckets.partitionCount());
        for (int each = 0; each < buckets.partitionCount(); each++) {
            int partition = each;
            buckets.onPartitionThread(partition, () -> {
                try {
                    BucketHolder holder = host.isReplica(member, partition) ? places.holder(partition) : null;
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
                LOG.error(
                        "partitions were busy for too long to keep their buckets before this side of a split gives up");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        // One that was kept at an earlier merge may not have been brought to its owner yet.
        Map<Integer, Bucket> all = new HashMap<>(held);
        taken.forEach((partition, bucket) -> all.merge(partition, bucket, SplitBrainReplicas::newer));
        held = Map.copyOf(all);
    }

    private static Bucket newer(Bucket one, Bucket other) {
        return other.version().compareTo(one.version()) >= 0 ? other : one;
    }

    /** Drops the kept buckets of all partitions but these: the cluster has the others. */
    void releaseExcept(Set<Integer> needed) {
        Map<Integer, Bucket> known = held;
        if (!needed.containsAll(known.keySet())) {
            Map<Integer, Bucket> still = new HashMap<>(known);
            still.keySet().retainAll(needed);
            held = Map.copyOf(still);
        }
    }
}
