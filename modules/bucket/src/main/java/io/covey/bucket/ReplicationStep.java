package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Describes how the owner applied a batch, so that a backup can apply it identically. The backup must be at version
 * {@code before}, and must have received that version from {@code ownerBefore}: during a split brain, two owners can
 * assign the same version to different batches.
 *
 * @param owner the node incarnation that applied the batch as owner
 * @param ownerBefore the node incarnation that applied the previous batch as owner; 0 for the first batch
 * @param before the bucket's version before the batch
 * @param after the bucket's version after the batch
 * @param limits the owner's limits
 * @param timeMillis the time at which the owner applied the batch, or {@link #TIME_OF_BATCH}
 * @param pressure the memory pressure level of the owner node
 */
public record ReplicationStep(
        long owner,
        long ownerBefore,
        BucketVersion before,
        BucketVersion after,
        BucketLimits limits,
        long timeMillis,
        MemoryPressure pressure) {
    /**
     * Means that the owner applied the batch at {@link Batch#timeMillis}. The first release writes this constant
     * instead of a time, so {@link Bucket} applies no batch at exactly this time.
     */
    static final long TIME_OF_BATCH = 10_000;

    /** Returns the time at which the owner applied the batch. Backups and log replay must use the same time. */
    public long timeOf(Batch batch) {
        return timeMillis == TIME_OF_BATCH ? batch.timeMillis() : timeMillis;
    }

    public void write(ByteWriter out) {
        out.i64(owner).i64(ownerBefore);
        before.write(out);
        after.write(out);
        limits.write(out);
        out.varLong(timeMillis).u8(pressure.ordinal());
    }

    public static ReplicationStep read(ByteReader in) {
        return new ReplicationStep(
                in.i64(),
                in.i64(),
                BucketVersion.read(in),
                BucketVersion.read(in),
                BucketLimits.read(in),
                in.varLong(),
                MemoryPressure.of(in.u8()));
    }
}
