package io.covey.cluster;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Bucket;
import io.covey.bucket.Step;
import io.covey.storage.BucketJournal;
import io.covey.storage.PayloadPool;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the batch of a {@link LegacyBatchProcessor} at a backup, or replaces the backup's bucket by the owner's. A normal return confirms the batch, so a
 * backup without it must throw. Hazelcast keeps these calls in the owner's order.
 */
final class LegacyBatchBackup extends BucketProcessor<byte[]> {
    private static final Logger LOG = LoggerFactory.getLogger(LegacyBatchBackup.class);

    private int partition;
    private @Nullable EncodedBatch batch;
    private @Nullable Step step;
    private @Nullable Bucket whole;

    private transient byte @Nullable [] shipped;

    /** For reading. */
    LegacyBatchBackup() {
        super(ClusterSerialization.BATCH_BACKUP);
    }

    /**
     * @param whole the owner's bucket as it is after the batch, where the replica is to take it as it is; null to apply the batch
     */
    LegacyBatchBackup(int partition, EncodedBatch batch, Step step, @Nullable Bucket whole) {
        super(ClusterSerialization.BATCH_BACKUP);
        this.partition = partition;
        this.batch = batch;
        this.step = step;
        this.whole = whole;
    }

    @Override
    public byte @Nullable [] process(Map.Entry<Integer, BucketHolder> entry) {
        BucketHolder holder = entry.getValue();
        PartitionHost host = host();
        if (shipped == null) {
            replicate(host, holder);
        } else {
            take(host, entry, holder, Bucket.restore(PayloadPool.reader(shipped), host.limits()));
        }
        return null;
    }

    private void take(
            PartitionHost host, Map.Entry<Integer, BucketHolder> entry, @Nullable BucketHolder holder, Bucket bucket) {
        LOG.info("a replica takes the owner's whole bucket; partition={} version={}", partition, bucket.version());
        if (holder == null) {
            entry.setValue(new BucketHolder(bucket));
        } else {
            holder.replace(bucket);
        }
        BucketJournal journal = host.storage().journal();
        if (host.storage().hasLeft() || !journal.writeWhole(partition, bucket) || !journal.flush()) {
            throw new ReplicaDivergedException("a replica of bucket " + partition + " cannot be written to disk");
        }
        host.load().replicated(partition, bucket);
    }

    private void replicate(PartitionHost host, @Nullable BucketHolder holder) {
        Step applied = given(step);
        if (!MemberBackups.holds(host, partition, holder, given(batch), applied) || !host.flush()) {
            Bucket bucket = holder == null ? null : holder.bucket();
            throw new ReplicaDivergedException("a replica of bucket " + partition + " is at "
                    + (bucket == null ? "nothing" : bucket.version()) + ", the batch goes from " + applied.before()
                    + " to " + applied.after());
        }
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Bucket bucket = whole;
        out.writeInt(partition);
        out.writeBoolean(bucket != null);
        if (bucket != null) {
            BucketSerializer.write(out, bucket);
            return;
        }
        BucketSerializer.write(out, given(step));
        given(batch).write(out);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        partition = in.readInt();
        if (in.readBoolean()) {
            shipped = BucketSerializer.bytes(in);
            return;
        }
        step = BucketSerializer.step(in);
        batch = EncodedBatch.read(in);
    }
}
