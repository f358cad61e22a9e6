package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Tells a backup how the owner applied a batch, so that the backup does the same. The backup must be at version {@code before}, and must have got that
 * version from {@code ownerBefore}: two owners that were cut off from each other may have given the same version to different batches.
 *
 * @param owner the node incarnation that applied the batch as owner
 * @param ownerBefore the node incarnation that applied the batch before this one as owner; 0 for the first batch
 * @param before the bucket's version before the batch
 * @param after the bucket's version after the batch
 * @param limits the owner's limits
 * @param timeMillis the time at which the owner applied the batch, or {@link #TIME_OF_BATCH}
 * @param room how much room the memory of the owner's node had
 */
public record ReplicationStep(
        long owner,
        long ownerBefore,
        BucketVersion before,
        BucketVersion after,
        BucketLimits limits,
        long timeMillis,
        NodeCapacity room) {
    /**
     * Means that the owner applied the batch at {@link Batch#timeMillis}. The first release writes this constant instead of a time, so {@link Bucket}
     * applies no batch at exactly this time.
     */
    static final long TIME_OF_BATCH = 10_000;

    /** The time at which the owner applied this batch. Backups, and a node that reads its log, must apply the batch at the same time. */
    public long timeOf(Batch batch) {
        return timeMillis == TIME_OF_BATCH ? batch.timeMillis() : timeMillis;
    }

    public void write(ByteWriter out) {
        out.i64(owner).i64(ownerBefore);
        before.write(out);
        after.write(out);
        limits.write(out);
        out.varLong(timeMillis).u8(room.ordinal());
    }

    public static ReplicationStep read(ByteReader in) {
        return new ReplicationStep(
                in.i64(),
                in.i64(),
                BucketVersion.read(in),
                BucketVersion.read(in),
                BucketLimits.read(in),
                in.varLong(),
                NodeCapacity.of(in.u8()));
    }
}
