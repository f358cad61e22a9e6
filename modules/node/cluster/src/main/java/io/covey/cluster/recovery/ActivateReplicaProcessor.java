package io.covey.cluster.recovery;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ReplicaDivergedException;
import io.covey.cluster.TypeIds;
import io.covey.cluster.replication.BucketProcessor;
import io.covey.cluster.replication.BucketSerializer;
import io.covey.cluster.replication.PartitionHost;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * After a full restart, makes the owner and the backups of a partition use the replicas on their own disks, if those
 * all equal the chosen one. Nothing is encoded or copied.
 */
public final class ActivateReplicaProcessor extends BucketProcessor<Boolean> {
    private int partition;
    private @Nullable ReplicaVersion version;
    private boolean forBackup;
    private transient boolean active;

    /** For deserialization. */
    public ActivateReplicaProcessor() {
        this(0, null, false);
    }

    ActivateReplicaProcessor(int partition, @Nullable ReplicaVersion version, boolean forBackup) {
        super(TypeIds.ACTIVATE_PROCESSOR);
        this.partition = partition;
        this.version = version;
        this.forBackup = forBackup;
    }

    @Override
    public Boolean process(Map.Entry<Integer, BucketHolder> entry) {
        PartitionHost host = host();
        active = (forBackup || host.replicasPresent(localMember(), partition)) && activate(entry, host);
        if (forBackup && !active) {
            throw new ReplicaDivergedException("a backup's disk has another replica of partition " + partition);
        }
        return active;
    }

    private boolean activate(Map.Entry<Integer, BucketHolder> entry, PartitionHost host) {
        ReplicaVersion wanted = requireInjected(version);
        BucketHolder holder = entry.getValue();
        ReplicaVersion present = holder == null ? null : holder.version();
        if (present != null && present.version().compareTo(wanted.version()) >= 0) {
            return true;
        }
        Bucket recovered = host.storage().activate(partition, wanted);
        if (recovered != null && holder == null) {
            entry.setValue(new BucketHolder(recovered));
        } else if (recovered != null) {
            requireInjected(holder).replace(recovered);
        }
        return recovered != null;
    }

    @Override
    public @Nullable EntryProcessor<Integer, BucketHolder, Boolean> getBackupProcessor() {
        return active ? new ActivateReplicaProcessor(partition, version, true) : null;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        ReplicaVersion wanted = requireInjected(version);
        out.writeInt(partition);
        out.writeBoolean(forBackup);
        BucketSerializer.writeVersion(wanted.version(), out);
        out.writeLong(wanted.owner());
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        partition = in.readInt();
        forBackup = in.readBoolean();
        version = new ReplicaVersion(BucketSerializer.readVersion(in), in.readLong());
    }
}
