package io.covey.cluster.recovery;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.model.BucketVersion;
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
 * Compares the version of a recovered replica with the owner's bucket and, if the owner is up to date, with the
 * backups. A backup that is behind does not confirm. Read-only.
 */
public final class CompareReplicasProcessor extends BucketProcessor<Integer> {
    /** There is no bucket. */
    static final int ABSENT = 0;

    /** The bucket is older than the recovered replica. */
    static final int BEHIND = 1;

    /** The bucket is at least as new, or will be recovered from the owner's disk ({@link PartitionHost#discarded}). */
    static final int THERE = 2;

    private BucketVersion copy;
    private boolean forBackup;
    private transient boolean present;

    /** For deserialization. */
    public CompareReplicasProcessor() {
        this(BucketVersion.ZERO);
    }

    /** @param copy the version of the recovered replica, or zero if there is none */
    CompareReplicasProcessor(BucketVersion copy) {
        this(copy, false);
    }

    private CompareReplicasProcessor(BucketVersion copy, boolean forBackup) {
        super(TypeIds.LOOK_PROCESSOR);
        this.copy = copy;
        this.forBackup = forBackup;
    }

    @Override
    public Integer process(Map.Entry<Integer, BucketHolder> entry) {
        int state = state(entry.getValue());
        if (forBackup && state != THERE) {
            throw new ReplicaDivergedException("a backup replica is older than a replica recovered by another node");
        }
        present = state == THERE;
        return state;
    }

    private int state(@Nullable BucketHolder holder) {
        ReplicaVersion replica = holder == null ? null : holder.version();
        if (replica != null) {
            return replica.version().compareTo(copy) < 0 ? BEHIND : THERE;
        }
        PartitionHost host = host();
        return host.isRecoverableFromDisk(holder) ? THERE : ABSENT;
    }

    @Override
    public @Nullable EntryProcessor<Integer, BucketHolder, Integer> getBackupProcessor() {
        return present && !copy.equals(BucketVersion.ZERO) ? new CompareReplicasProcessor(copy, true) : null;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        BucketSerializer.writeVersion(copy, out);
        out.writeBoolean(forBackup);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        copy = BucketSerializer.readVersion(in);
        forBackup = in.readBoolean();
    }
}
