package io.covey.cluster.recovery;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ReplicaDivergedException;
import io.covey.cluster.TypeIds;
import io.covey.cluster.replication.BucketProcessor;
import io.covey.cluster.replication.BucketSerializer;
import io.covey.cluster.replication.PartitionHost;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.storage.format.PayloadPool;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * After a full restart, makes the owner and the backups of a partition use the replicas on their own disks. One that is
 * behind the chosen replica applies the batches that it lacks. No bucket is encoded or copied.
 */
public final class ActivateReplicaProcessor extends BucketProcessor<Boolean> {
    private static final int CAPACITY = 4 << 10;

    private int partition;
    private @Nullable ReplicaVersion version;
    private boolean forBackup;
    private transient boolean active;

    private List<AppliedBatch> missing;

    /** For deserialization. */
    public ActivateReplicaProcessor(int classId) {
        super(classId);
        this.missing = List.of();
    }

    /** @param missing the batches that lead to the version, from the oldest replica on */
    ActivateReplicaProcessor(int partition, ReplicaVersion version, List<AppliedBatch> missing, boolean forBackup) {
        super(missing.isEmpty() ? TypeIds.ACTIVATE_PROCESSOR : TypeIds.CATCH_UP_PROCESSOR);
        this.partition = partition;
        this.version = version;
        this.missing = missing;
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
        int first = missing.size();
        Bucket recovered = host.storage().activate(partition, wanted);
        while (recovered == null && first > 0) {
            recovered = host.storage()
                    .activate(
                            partition,
                            ReplicaVersion.before(missing.get(--first).step()));
        }
        if (recovered == null) {
            return false;
        }
        BucketHolder own = new BucketHolder(recovered);
        boolean isWritten = host.catchUp(partition, own, missing.subList(first, missing.size()));
        if (!wanted.equals(own.version())) {
            return false; // a stale backup could be promoted, whereas a missing one is noticed
        }
        if (holder == null) {
            entry.setValue(own);
        } else {
            holder.replace(own);
        }
        return isWritten;
    }

    @Override
    public @Nullable EntryProcessor<Integer, BucketHolder, Boolean> getBackupProcessor() {
        return active ? new ActivateReplicaProcessor(partition, requireInjected(version), missing, true) : null;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        ReplicaVersion wanted = requireInjected(version);
        out.writeInt(partition);
        out.writeBoolean(forBackup);
        BucketSerializer.writeVersion(wanted.version(), out);
        out.writeLong(wanted.owner());
        if (getClassId() == TypeIds.CATCH_UP_PROCESSOR) {
            ByteWriter bytes = new ByteWriter(CAPACITY);
            ListCodec.write(missing, (to, batch) -> batch.write(to), bytes);
            out.writeByteArray(bytes.toByteArray());
        }
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        partition = in.readInt();
        forBackup = in.readBoolean();
        version = new ReplicaVersion(BucketSerializer.readVersion(in), in.readLong());
        if (getClassId() == TypeIds.CATCH_UP_PROCESSOR) {
            missing = ListCodec.read(
                    new ByteReader(requireInjected(in.readByteArray())).with(PayloadPool.payloadReader()),
                    AppliedBatch::read);
        }
    }
}
