package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Batch;
import io.covey.bucket.BatchOutcome;
import io.covey.bucket.Bucket;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies one batch at the owner of a bucket, and has Hazelcast bring it to the backups. Members of earlier releases repeat batches this way; those of this
 * release only receive it, and send {@link MemberBatches}.
 */
final class LegacyBatchProcessor extends BucketProcessor<byte[]> {
    private int partition;
    private boolean whole;
    private @Nullable EncodedBatch batch;
    private transient @Nullable LegacyBatchBackup backup;

    /** For reading. */
    LegacyBatchProcessor() {
        super(ClusterSerialization.BATCH_PROCESSOR);
    }

    /**
     * As an earlier release sends it.
     *
     * @param whole whether the backups are to be given the whole bucket instead of the batch
     */
    LegacyBatchProcessor(int partition, Batch batch, boolean whole) {
        super(ClusterSerialization.BATCH_PROCESSOR);
        this.partition = partition;
        this.batch = new EncodedBatch(batch);
        this.whole = whole;
    }

    @Override
    public byte[] process(Map.Entry<Integer, BucketHolder> entry) {
        HazelcastInstance here = here();
        PartitionHost host = host();
        BucketHolder holder = entry.getValue();
        Bucket bucket = holder == null ? null : holder.bucket();
        BatchAnswer outcome;
        if (bucket == null) {
            host.missing(partition, holder);
            outcome = new BatchAnswer.Missing();
        } else {
            outcome = apply(here, host, bucket);
        }
        return outcome.toBytes();
    }

    private BatchAnswer apply(HazelcastInstance here, PartitionHost host, Bucket bucket) {
        EncodedBatch carried = given(batch);
        BatchOutcome outcome = host.apply(here, partition, bucket, carried);
        if (outcome instanceof BatchOutcome.Applied applied) {
            backup = new LegacyBatchBackup(partition, carried, applied.step(), whole ? bucket : null);
            if (!host.note(partition, bucket, applied.step(), carried) || !host.flush()) {
                return new BatchAnswer.Unconfirmed();
            }
        }
        return BatchAnswer.of(outcome);
    }

    /** What the backups are to do: nothing where the batch was not applied. Asked after {@link #process}. */
    @Override
    public @Nullable EntryProcessor<Integer, BucketHolder, byte[]> getBackupProcessor() {
        return backup;
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeInt(partition);
        out.writeBoolean(whole);
        given(batch).write(out);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        partition = in.readInt();
        whole = in.readBoolean();
        batch = EncodedBatch.read(in);
    }
}
