package io.covey.cluster.replication;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.exception.RetryableHazelcastException;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.TypeIds;
import io.covey.grid.MemberOperation;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.PayloadReferences;
import io.covey.storage.format.PayloadPool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Carries one sender's batches to all partitions on one partition thread of a member. The thread applies them in order,
 * and a single response is sent when every backup has responded (ADR 0010). The sender retries a batch that gets no
 * response or is unconfirmed.
 *
 * <p>Hazelcast selects the thread by the partition of the first batch.
 */
public final class OwnerBatchOperation extends MemberOperation {
    /** The maximum number of batches, since backups confirm them as a bit mask in a long. */
    static final int BATCHES_MAX = Long.SIZE;

    private final List<Part> parts;
    private final boolean backReferences;
    private final boolean largeAnswer;

    /** A batch and its target partition. */
    record Part(int partition, EncodedBatch batch) {}

    /** For deserialization. */
    public OwnerBatchOperation(int classId) {
        parts = new ArrayList<>();
        backReferences = false;
        largeAnswer = classId == TypeIds.MEMBER_BATCHES_WITH_LARGE_ANSWER;
    }

    OwnerBatchOperation(List<Part> parts) {
        this(parts, false, false);
    }

    /**
     * @param backReferences whether a payload that several batches share is sent once
     * @param largeAnswer whether the sender has reserved memory for a response that was {@link BatchResponse.Oversized}
     *     before
     */
    OwnerBatchOperation(List<Part> parts, boolean backReferences, boolean largeAnswer) {
        this.backReferences = backReferences;
        this.largeAnswer = largeAnswer;
        this.parts = parts;
        onThreadOf(parts.get(0).partition); // begin() checks each batch's partition
    }

    @Override
    protected void begin() {
        PartitionHost host = PartitionHost.of(localMember());
        PartitionLocator locator = host.locator();
        if (locator == null) {
            throw new RetryableHazelcastException("this member is not ready");
        }
        Replication replication = new Replication(this, host, locator, parts.size(), largeAnswer);
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            if (!locator.isServedHere(part.partition)
                    || !locator.member().isSameThread(part.partition, getPartitionId())) {
                replication.onResponse(i, new BatchResponse.Unconfirmed());
            } else {
                apply(i, part, host, locator, replication);
            }
        }
        replication.begin();
    }

    private void apply(int index, Part part, PartitionHost host, PartitionLocator locator, Replication replication) {
        BucketHolder holder = locator.holder(part.partition);
        if (holder != null && holder.pending() != null) {
            // Building it here would block the other partitions of this thread.
            host.replicas().builder().add(part.partition, holder);
            replication.onResponse(index, new BatchResponse.Unconfirmed());
            return;
        }
        Bucket bucket = holder == null ? null : holder.bucket();
        if (holder == null || bucket == null) {
            host.missing(part.partition, holder);
            replication.onResponse(index, new BatchResponse.Missing());
            return;
        }
        int assignmentVersion = host.assignmentVersion(localMember(), part.partition);
        BatchOutcome outcome = host.apply(localMember(), part.partition, bucket, part.batch);
        if (outcome instanceof BatchOutcome.Applied applied) {
            boolean logged = host.appendToLog(part.partition, holder, bucket, applied.step(), part.batch);
            host.spill().applied(part.partition, bucket, part.batch.batch(), true);
            if (!logged) {
                replication.onResponse(index, new BatchResponse.Unconfirmed());
                return;
            }
            replication.applied(index, part, applied, assignmentVersion);
        } else if (outcome instanceof BatchOutcome.Read read) {
            replication.onResponse(index, new BatchResponse.Applied(read.result()));
        } else {
            replication.onResponse(index, new BatchResponse.Refused(((BatchOutcome.Rejected) outcome).rejection()));
        }
    }

    @Override
    public int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return largeAnswer ? TypeIds.MEMBER_BATCHES_WITH_LARGE_ANSWER : TypeIds.MEMBER_BATCHES;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        PayloadReferences references = backReferences ? new PayloadReferences() : null;
        out.writeInt(parts.size());
        for (Part part : parts) {
            out.writeInt(part.partition);
            part.batch.write(out, references);
        }
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        PayloadReader payloads = PayloadPool.payloadReader();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            parts.add(new Part(in.readInt(), EncodedBatch.read(in, payloads)));
        }
    }
}
