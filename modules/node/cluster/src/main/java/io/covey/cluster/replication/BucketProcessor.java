package io.covey.cluster.replication;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.TypeIds;
import org.jspecify.annotations.Nullable;

/** An entry processor that runs on the partition thread of a bucket's owner or backup. */
public abstract class BucketProcessor<R>
        implements EntryProcessor<Integer, BucketHolder, R>, HazelcastInstanceAware, IdentifiedDataSerializable {
    private final int classId;
    private transient @Nullable HazelcastInstance hazelcast;

    /** @param classId the class's id in {@code ClusterSerialization} */
    public BucketProcessor(int classId) {
        this.classId = classId;
    }

    @Override
    public final void setHazelcastInstance(HazelcastInstance hazelcastInstance) {
        hazelcast = hazelcastInstance;
    }

    /** Returns the member on which this entry processor runs. */
    public final HazelcastInstance localMember() {
        return requireInjected(hazelcast);
    }

    public final PartitionHost host() {
        return PartitionHost.of(localMember());
    }

    @Override
    public final int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public final int getClassId() {
        return classId;
    }

    public static <T> T requireInjected(@Nullable T value) {
        if (value == null) {
            throw new IllegalStateException("entry processor used before Hazelcast injected its instance");
        }
        return value;
    }
}
