package io.covey.cluster;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import io.covey.bucket.Bucket;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the bucket with the highest version in a split-brain merge. Combining both buckets would redeliver acknowledged
 * messages. If the cluster has no bucket, the merging one is not adopted, since a newer one may exist:
 * {@code LostPartitionRecovery} decides that (ADR 0014). Public because Hazelcast instantiates it by name.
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
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return TypeIds.MERGE_POLICY;
    }
}
