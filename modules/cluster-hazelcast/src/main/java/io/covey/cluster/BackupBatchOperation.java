package io.covey.cluster;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Batch;
import io.covey.bucket.Bucket;
import io.covey.bucket.ReplicationStep;
import io.covey.grid.MemberOperation;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.PayloadReferences;
import io.covey.storage.PayloadPool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries applied batches from an owner to all backups that one thread of a member keeps. The answer has a bit for each batch: whether that backup
 * has it now.
 */
final class BackupBatchOperation extends MemberOperation {
    private static final Logger LOG = LoggerFactory.getLogger(BackupBatchOperation.class);

    private final List<Part> parts;
    private final boolean backReferences;

    /** An applied batch and what it did to its partition's version. */
    record Part(int partition, EncodedBatch batch, ReplicationStep step) {}

    /** For reading. */
    BackupBatchOperation() {
        parts = new ArrayList<>();
        backReferences = false;
    }

    /** @param backReferences whether a payload that several batches share is sent once */
    BackupBatchOperation(List<Part> parts, boolean backReferences) {
        this.backReferences = backReferences;
        this.parts = parts;
        onThreadOf(parts.get(0).partition);
    }

    @Override
    protected void begin() {
        long held = 0;
        PartitionHost host = PartitionHost.of(here());
        PartitionLocator places = host.places();
        for (int i = 0; i < parts.size(); i++) {
            if (places != null && replicate(parts.get(i), host, places)) {
                held |= 1L << i;
            }
        }
        answer(held != 0 && host.flush() ? held : 0L);
    }

    private boolean replicate(Part part, PartitionHost host, PartitionLocator places) {
        if (!places.isBackupHere(part.partition) || !places.member().isSameThread(part.partition, getPartitionId())) {
            return false;
        }
        BucketHolder holder = places.holder(part.partition);
        return holds(host, part.partition, holder, part.batch, part.step);
    }

    /**
     * Applies a batch to a backup and notes it for the log, on the partition's thread.
     *
     * <p>This method does not check that the sender owns the partition, because the tables of two members may differ for a moment. It need not: a partition
     * gets another owner without its old one's help only after the old one has left the list of members, and Hazelcast refuses messages of such a member. A
     * batch that came before that is in this backup, and so in the bucket that the new owner begins with. After the new owner's first batch the generation
     * has changed, and the old owner's batches do not fit any more (ADR 0014).
     *
     * @return whether the backup has the batch now. The backup may say so after {@link PartitionHost#flush}
     */
    static boolean holds(
            PartitionHost host,
            int partition,
            @Nullable BucketHolder holder,
            EncodedBatch batch,
            ReplicationStep step) {
        Bucket bucket = holder == null ? null : holder.bucket();
        if (holder == null || bucket == null || !host.storage().isWritable(partition, bucket)) {
            return false;
        }
        Batch decoded = batch.batch();
        boolean holds;
        try {
            holds = bucket.replicate(decoded, step);
        } catch (RuntimeException | Error defect) {
            LOG.error("a replica failed while it applied a batch and is discarded; partition={}", partition, defect);
            holder.discard();
            return false;
        }
        if (!holds || !host.note(partition, bucket, step, batch)) {
            return false;
        }
        host.load().replicated(partition, bucket);
        return true;
    }

    @Override
    public int getFactoryId() {
        return ClusterSerialization.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return ClusterSerialization.MEMBER_BACKUPS;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        PayloadReferences references = backReferences ? new PayloadReferences(0) : null;
        out.writeInt(parts.size());
        for (Part part : parts) {
            out.writeInt(part.partition);
            BucketSerializer.write(out, part.step);
            part.batch.write(out, references);
        }
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        PayloadReader payloads = PayloadPool.payloadReader();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            int partition = in.readInt();
            ReplicationStep step = BucketSerializer.step(in);
            parts.add(new Part(partition, EncodedBatch.read(in, payloads), step));
        }
    }
}
