package io.covey.cluster;

import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.protocol.ByteWriter;
import io.covey.storage.format.EncodedSnapshot;
import io.covey.storage.log.BucketJournal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A received replica in the form in which it is written to disk, so that the partition thread need not encode the bucket.
 * It is written only before its first batch is confirmed: until then, the disk may hold a newer replica that the cluster
 * has yet to adopt.
 *
 * @param base the state before the tail
 * @param snapshot the replica in that state, or null if this member's files have had it since its start
 * @param tail the batches after that state
 */
public record UnloggedReplica(ReplicaVersion base, @Nullable EncodedSnapshot snapshot, List<AppliedBatch> tail) {
    private static final int BATCH_CAPACITY = 512;

    /** Writes the replica unless the disk has it. After a failure, the journal needs a snapshot of the decoded bucket. */
    public void writeTo(BucketJournal journal, int partition) {
        ReplicaVersion end = tail.isEmpty()
                ? base
                : ReplicaVersion.after(tail.get(tail.size() - 1).step());
        boolean continues = !journal.endsAt(partition, end)
                && (snapshot == null ? journal.resume(partition, base) : journal.writeEncoded(partition, snapshot));
        ByteWriter bytes = new ByteWriter(BATCH_CAPACITY);
        for (int i = 0; continues && i < tail.size(); i++) {
            BatchCodec.write(tail.get(i).batch(), bytes.clear());
            continues = journal.appendUnapplied(partition, tail.get(i).step(), bytes.array(), bytes.size());
        }
    }
}
