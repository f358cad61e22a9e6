package io.covey.cluster;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import io.covey.bucket.Bucket;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the bucket with the highest version when two sides of a split join again. Mixing both buckets would deliver again what clients have acknowledged. Where
 * the cluster has no bucket, the policy does not take the merging one, since a newer one may come: {@link LostPartitionRecovery} decides that (ADR 0014). Public, since
 * Hazelcast makes it by name.
 */
public final class HighestVersionMergePolicy
        implements SplitBrainMergePolicy<Object, MergingValue<Object>, Object>, IdentifiedDataSerializable {

    /** For Hazelcast. */
    public HighestVersionMergePolicy() {}

    @Override
    public @Nullable Object merge(MergingValue<Object> merging, @Nullable MergingValue<Object> existing) {
        Object mine = merging.getDeserializedValue();
        Object theirs = existing == null ? null : existing.getDeserializedValue();
        Bucket mineBucket = bucket(mine);
        Bucket theirBucket = bucket(theirs);
        return mineBucket != null && theirBucket != null && mineBucket.version().compareTo(theirBucket.version()) > 0
                ? mine
                : theirs;
    }

    private static @Nullable Bucket bucket(@Nullable Object value) {
        return value instanceof BucketHolder holder ? holder.bucket() : null;
    }

    @Override
    public void writeData(ObjectDataOutput out) {}

    @Override
    public void readData(ObjectDataInput in) {}

    @Override
    public int getFactoryId() {
        return ClusterSerialization.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return ClusterSerialization.MERGE_POLICY;
    }
}
