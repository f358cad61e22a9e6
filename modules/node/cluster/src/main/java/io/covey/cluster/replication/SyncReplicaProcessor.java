package io.covey.cluster.replication;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ReplicaDivergedException;
import io.covey.cluster.TypeIds;
import io.covey.grid.GridMember;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a bucket is fully replicated. The owner checks that all backups are assigned, and each backup compares
 * its version with the owner's. A lagging backup does not confirm, which fails the operation, and copies the whole
 * bucket from the owner. [deterministic replicas]
 */
public final class SyncReplicaProcessor extends BucketProcessor<Integer> {
    /** The owner has no bucket: it is lost, or on the disk of a member that is down. */
    static final int MISSING = 0;

    /** Too few backups are assigned. */
    static final int UNASSIGNED = 1;

    /** All backups are assigned. If the caller receives this result, they have also confirmed. */
    static final int FOLLOWED = 2;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.SyncReplicaProcessor");

    private int partition;
    private @Nullable BucketVersion owners;

    /** For deserialization. */
    public SyncReplicaProcessor() {
        super(TypeIds.FOLLOW_PROCESSOR);
    }

    SyncReplicaProcessor(int partition) {
        super(TypeIds.FOLLOW_PROCESSOR);
        this.partition = partition;
    }

    @Override
    public Integer process(Map.Entry<Integer, BucketHolder> entry) {
        BucketHolder holder = entry.getValue();
        ReplicaVersion replica = holder == null ? null : holder.version();
        if (owners != null) {
            return follow(replica, owners);
        }
        HazelcastInstance here = localMember();
        if (replica == null) {
            return MISSING;
        }
        if (!host().allReplicasPresent(here, partition)) {
            return UNASSIGNED;
        }
        owners = replica.version();
        return FOLLOWED;
    }

    private int follow(@Nullable ReplicaVersion replica, BucketVersion atLeast) {
        if (replica == null || replica.version().compareTo(atLeast) < 0) {
            LOG.info("backup replica is behind, starting a full resync from the owner; partition={}", partition);
            GridMember.of(localMember()).resyncBackup(ClusterMaps.BUCKETS, partition);
            throw new ReplicaDivergedException("a replica of bucket " + partition + " is at "
                    + (replica == null ? "nothing" : replica.version()) + ", its owner at " + atLeast);
        }
        return FOLLOWED;
    }

    @Override
    public @Nullable EntryProcessor<Integer, BucketHolder, Integer> getBackupProcessor() {
        if (owners == null) {
            return null;
        }
        SyncReplicaProcessor backup = new SyncReplicaProcessor(partition);
        backup.owners = owners;
        return backup;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeInt(partition);
        out.writeBoolean(owners != null);
        if (owners != null) {
            BucketSerializer.writeVersion(owners, out);
        }
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        partition = in.readInt();
        if (in.readBoolean()) {
            owners = BucketSerializer.readVersion(in);
        }
    }
}
