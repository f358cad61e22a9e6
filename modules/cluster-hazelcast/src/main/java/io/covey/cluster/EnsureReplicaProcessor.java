package io.covey.cluster;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Bucket;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that the owner of a partition and all its backups keep the bucket, in memory and on their own disks. The processor may carry a copy: replicas
 * without a bucket, or with an older one, take that copy. The answer is yes only where all replicas have confirmed.
 */
final class EnsureReplicaProcessor extends BucketProcessor<Boolean> {
    private int partition;

    /** Absent where replicas only look at what they have. */
    private byte @Nullable [] copy;

    private boolean forBackup;
    private transient boolean kept;

    /**
     * For reading.
     *
     * @param classId RESTORE_PROCESSOR with a copy, KEPT_PROCESSOR without
     */
    EnsureReplicaProcessor(int classId) {
        super(classId);
    }

    private EnsureReplicaProcessor(int partition, byte @Nullable [] copy, boolean forBackup) {
        super(copy == null ? ClusterSerialization.KEPT_PROCESSOR : ClusterSerialization.RESTORE_PROCESSOR);
        this.partition = partition;
        this.copy = copy;
        this.forBackup = forBackup;
    }

    /** Asks whether all replicas keep the bucket; changes nothing. */
    static EnsureReplicaProcessor check(int partition) {
        return new EnsureReplicaProcessor(partition, null, false);
    }

    /** Gives all replicas a copy, unless theirs is as new. */
    static EnsureReplicaProcessor restore(int partition, byte[] copy) {
        return new EnsureReplicaProcessor(partition, copy, false);
    }

    @Override
    public Boolean process(Map.Entry<Integer, BucketHolder> entry) {
        PartitionHost host = host();
        kept = (forBackup || host.replicasPresent(here(), partition))
                && (copy == null ? isOnDisk(entry.getValue(), host.storage()) : take(entry, copy, host));
        if (forBackup && !kept) {
            throw new ReplicaDivergedException("a backup of bucket " + partition + " does not have it on disk");
        }
        return kept;
    }

    private boolean isOnDisk(@Nullable BucketHolder holder, ClusterStorage storage) {
        Bucket bucket = holder == null ? null : holder.bucket();
        return bucket != null
                && storage.isWritable(partition, bucket)
                && storage.journal().ensureWritten(partition, bucket)
                && storage.journal().flush();
    }

    private boolean take(Map.Entry<Integer, BucketHolder> entry, byte[] bytes, PartitionHost host) {
        BucketHolder holder = entry.getValue();
        Bucket present = holder == null ? null : holder.bucket();
        Bucket restored = host.transfer().decode(bytes);
        if (present != null && present.version().compareTo(restored.version()) >= 0) {
            return true;
        }
        if (!host.storage().keep(partition, restored)) {
            return false;
        }
        if (holder == null) {
            entry.setValue(new BucketHolder(restored));
        } else {
            holder.replace(restored);
        }
        return true;
    }

    @Override
    public @Nullable EntryProcessor<Integer, BucketHolder, Boolean> getBackupProcessor() {
        return kept ? new EnsureReplicaProcessor(partition, copy, true) : null;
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
        if (getClassId() == ClusterSerialization.RESTORE_PROCESSOR) {
            copy = BucketSerializer.bytes(in);
        }
    }
}
