package io.covey.cluster.replication;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.ReplicaPosition;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.PendingReplica;
import io.covey.cluster.TypeIds;
import io.covey.grid.MemberOperation;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.PayloadReferences;
import io.covey.storage.format.PayloadPool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates applied batches from an owner to all backups on one partition thread of a member. The response has one bit
 * per batch, which is set if the backup has the batch.
 */
public final class BackupBatchOperation extends MemberOperation {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.BackupBatchOperation");

    private final List<Part> parts;
    private final boolean backReferences;

    /** An applied batch and the version change that it caused. */
    record Part(int partition, EncodedBatch batch, ReplicationStep step) {}

    /** For deserialization. */
    public BackupBatchOperation() {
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
        PartitionHost host = PartitionHost.of(localMember());
        PartitionLocator locator = host.locator();
        for (int i = 0; i < parts.size(); i++) {
            if (locator != null && replicate(parts.get(i), host, locator)) {
                held |= 1L << i;
            }
        }
        respond(held != 0 && host.flush() ? held : 0L);
    }

    private boolean replicate(Part part, PartitionHost host, PartitionLocator locator) {
        if (!locator.isBackupHere(part.partition) || !locator.member().isSameThread(part.partition, getPartitionId())) {
            return false;
        }
        BucketHolder holder = locator.holder(part.partition);
        boolean held = holds(host, part.partition, holder, part.batch, part.step);
        for (AppliedBatch next = pollBuffered(holder); next != null; next = pollBuffered(holder)) {
            // The sender of a buffered batch gets its confirmation when it retries.
            holds(host, part.partition, holder, new EncodedBatch(next.batch()), next.step());
        }
        return held;
    }

    private static @Nullable AppliedBatch pollBuffered(@Nullable BucketHolder holder) {
        PendingReplica pending = holder == null ? null : holder.pending();
        if (pending != null) {
            return pending.reorderBuffer().poll(pending.position().version().version());
        }
        Bucket bucket = holder == null ? null : holder.bucket();
        return bucket == null ? null : bucket.pollBuffered();
    }

    /**
     * Applies a batch to a backup and appends it to the log. Runs on the partition thread.
     *
     * <p>The sender is not checked to be the owner, because partition tables may briefly differ between members. This
     * is safe: ownership changes without the old owner's cooperation only after it has left the member list, and
     * Hazelcast rejects messages from non-members. A batch that arrived earlier is in this backup, and therefore in the
     * bucket that the new owner starts from. The new owner's first batch changes the generation, so later batches of
     * the old owner no longer match (ADR 0014).
     *
     * @return whether the backup has the batch. It may confirm that after {@link PartitionHost#flush}
     */
    static boolean holds(
            PartitionHost host,
            int partition,
            @Nullable BucketHolder holder,
            EncodedBatch batch,
            ReplicationStep step) {
        PendingReplica pending = holder == null ? null : holder.pending();
        if (holder != null && pending != null) {
            ReplicaPosition.Relation relation = pending.position().relate(batch.batch(), step);
            if (relation == ReplicaPosition.Relation.UNRELATED) {
                pending.reorderBuffer()
                        .add(batch.batch(), step, pending.position().version().version());
                return false;
            }
            if (mayDefer(host, partition, holder, pending, batch, step)
                    && (relation == ReplicaPosition.Relation.CONTAINED
                            || defer(host, partition, pending, batch, step))) {
                host.replicas().tails().add(partition, holder, batch.forLog(), step);
                return host.spill().mayConfirm(batch.batch(), step);
            }
        }
        Bucket bucket = holder == null ? null : holder.bucket();
        if (holder == null || bucket == null || !host.storage().isWritable(partition, bucket)) {
            return false;
        }
        Batch decoded = batch.batch();
        boolean holds;
        try {
            long startNanos = System.nanoTime();
            holds = bucket.replicate(decoded, step);
            host.storage().journal().addReplayCost(partition, System.nanoTime() - startNanos);
        } catch (RuntimeException | Error defect) {
            LOG.error("backup replica failed to apply a batch and was discarded; partition={}", partition, defect);
            holder.discard();
            return false;
        }
        if (!holds) {
            bucket.buffer(decoded, step);
            return false;
        }
        if (!host.appendToLog(partition, holder, bucket, step, batch)) {
            return false;
        }
        host.load().replicated(partition, bucket);
        host.spill().applied(partition, bucket, decoded, false);
        return host.spill().mayConfirm(decoded, step);
    }

    /**
     * Returns whether a replica that is not built yet can confirm a batch by logging it. If not, it is built now, which
     * also slows down the senders.
     */
    private static boolean mayDefer(
            PartitionHost host,
            int partition,
            BucketHolder holder,
            PendingReplica pending,
            EncodedBatch batch,
            ReplicationStep step) {
        host.format().adopt(step.format());
        return !batch.isLarge()
                && pending.unappliedBytes() < host.replicas().unappliedBytesMax()
                && host.storage().acceptsReplicas()
                && host.storage().isLogged(partition, holder); // [write-ahead logging]
    }

    /** Logs the next batch, which the replica applies when it is built. Returns false if the log cannot take it. */
    private static boolean defer(
            PartitionHost host, int partition, PendingReplica pending, EncodedBatch batch, ReplicationStep step) {
        EncodedBatch logged = batch.forLog();
        if (!host.storage().journal().appendUnapplied(partition, step, logged.encoded(), logged.length())) {
            return false;
        }
        pending.add(new AppliedBatch(logged.batch(), step), host.spill().store().of(partition)::add);
        return true;
    }

    @Override
    public int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return TypeIds.MEMBER_BACKUPS;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        PayloadReferences references = backReferences ? new PayloadReferences() : null;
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
