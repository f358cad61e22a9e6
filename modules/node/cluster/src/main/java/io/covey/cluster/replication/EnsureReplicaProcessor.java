package io.covey.cluster.replication;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.ReplicaDivergedException;
import io.covey.cluster.TypeIds;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that a partition's owner and all its backups have the bucket, in memory and on disk. If this entry processor
 * carries
 * a copy, replicas with no bucket or an older one adopt it. Returns true only if all replicas have confirmed.
 */
public final class EnsureReplicaProcessor extends BucketProcessor<Boolean> {
    private int partition;

    /** Null if the replicas are only checked. */
    private byte @Nullable [] copy;

    private boolean forBackup;
    private transient boolean kept;

    /**
     * For deserialization.
     *
     * @param classId RESTORE_PROCESSOR with a copy, KEPT_PROCESSOR without, CHUNKS_PROCESSOR to check the chunks too
     */
    public EnsureReplicaProcessor(int classId) {
        super(classId);
    }

    private EnsureReplicaProcessor(int classId, int partition, byte @Nullable [] copy, boolean forBackup) {
        super(classId);
        this.partition = partition;
        this.copy = copy;
        this.forBackup = forBackup;
    }

    /** Creates an entry processor that checks whether all replicas have the bucket on disk. */
    public static EnsureReplicaProcessor check(int partition) {
        return new EnsureReplicaProcessor(TypeIds.KEPT_PROCESSOR, partition, null, false);
    }

    /** Creates an entry processor that checks whether all replicas have the bucket and its spilled messages on disk. */
    public static EnsureReplicaProcessor checkWithChunks(int partition) {
        return new EnsureReplicaProcessor(TypeIds.CHUNKS_PROCESSOR, partition, null, false);
    }

    /** Creates an entry processor that installs a copy on all replicas that are older. */
    static EnsureReplicaProcessor restore(int partition, byte[] copy) {
        return new EnsureReplicaProcessor(TypeIds.RESTORE_PROCESSOR, partition, copy, false);
    }

    @Override
    public Boolean process(Map.Entry<Integer, BucketHolder> entry) {
        PartitionHost host = host();
        kept = (forBackup || host.replicasPresent(localMember(), partition))
                && (copy == null ? isOnDisk(entry.getValue(), host) : take(entry, copy, host));
        if (forBackup && !kept) {
            throw new ReplicaDivergedException("a backup replica of partition " + partition + " is not on disk yet");
        }
        return kept;
    }

    private boolean isOnDisk(@Nullable BucketHolder holder, PartitionHost host) {
        ClusterStorage storage = host.storage();
        if (holder != null && holder.pending() != null && getClassId() != TypeIds.CHUNKS_PROCESSOR) {
            return storage.acceptsReplicas() && storage.ensureWritten(partition, holder);
        }
        Bucket bucket = holder == null ? null : holder.bucket();
        return holder != null
                && bucket != null
                && storage.isWritable(partition, bucket)
                && storage.ensureWritten(partition, holder)
                && (getClassId() != TypeIds.CHUNKS_PROCESSOR || host.spill().hasStored(partition, bucket));
    }

    private boolean take(Map.Entry<Integer, BucketHolder> entry, byte[] bytes, PartitionHost host) {
        BucketHolder holder = entry.getValue();
        ReplicaVersion present = holder == null ? null : holder.version();
        BucketHolder restored = host.replicas().decode(bytes);
        if (present != null
                && present.version()
                                .compareTo(requireInjected(restored.version()).version())
                        >= 0) {
            return true;
        }
        if (!host.storage().keep(partition, restored)) {
            return false;
        }
        if (holder == null) {
            entry.setValue(restored);
        } else {
            holder.replace(restored);
        }
        return true;
    }

    @Override
    public @Nullable EntryProcessor<Integer, BucketHolder, Boolean> getBackupProcessor() {
        return kept ? new EnsureReplicaProcessor(getClassId(), partition, copy, true) : null;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeInt(partition);
        out.writeBoolean(forBackup);
        if (copy != null) {
            out.writeInt(copy.length);
            out.write(copy);
        }
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        partition = in.readInt();
        forBackup = in.readBoolean();
        if (getClassId() == TypeIds.RESTORE_PROCESSOR) {
            copy = BucketSerializer.bytes(in);
        }
    }
}
