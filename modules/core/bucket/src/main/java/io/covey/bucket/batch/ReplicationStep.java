package io.covey.bucket.batch;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import org.jspecify.annotations.Nullable;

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
 * @param spill set if waiting messages are moved to disk after the batch
 * @param delivery the owner's budget; set only if it has delayed a message
 * @param format the bucket's {@link FormatVersion} after the batch
 * @param skipsNumbers whether the bucket's deduplication numbers and epochs skip ahead before the batch
 */
public record ReplicationStep(
        long owner,
        long ownerBefore,
        BucketVersion before,
        BucketVersion after,
        BucketLimits limits,
        long timeMillis,
        MemoryPressure pressure,
        @Nullable Spill spill,
        @Nullable DeliveryBudget delivery,
        int format,
        boolean skipsNumbers) {
    /**
     * Means that the owner applied the batch at {@link Batch#timeMillis}. The first release writes this constant
     * instead of a time, so {@code Bucket} applies no batch at exactly this time.
     */
    public static final long TIME_OF_BATCH = 10_000;

    /** The bit beside the pressure level that announces a {@link Spill}. */
    private static final int WITH_SPILL = 0x80;

    /** The bit beside the pressure level that announces a {@link DeliveryBudget}. */
    private static final int WITH_DELIVERY = 0x40;

    /** The bit beside the pressure level that announces the format version. */
    private static final int WITH_FORMAT = 0x20;

    /** The bit beside the pressure level for {@link #skipsNumbers}. */
    private static final int SKIPS_NUMBERS = 0x10;

    /** Creates a step in the newest format, without a spill. */
    public ReplicationStep(
            long owner,
            long ownerBefore,
            BucketVersion before,
            BucketVersion after,
            BucketLimits limits,
            long timeMillis,
            MemoryPressure pressure) {
        this(owner, ownerBefore, before, after, limits, timeMillis, pressure, null, null, FormatVersion.NEWEST, false);
    }

    public ReplicationStep withoutDelivery() {
        return new ReplicationStep(
                owner, ownerBefore, before, after, limits, timeMillis, pressure, spill, null, format, skipsNumbers);
    }

    /** Returns the time at which the owner applied the batch. Backups and log replay must use the same time. */
    public long timeOf(Batch batch) {
        return timeMillis == TIME_OF_BATCH ? batch.timeMillis() : timeMillis;
    }

    public void write(ByteWriter out) {
        write(out, true);
    }

    /** Writes the step. Without the limits, the reader must know them. */
    public void write(ByteWriter out, boolean withLimits) {
        out.i64(owner).i64(ownerBefore);
        before.write(out);
        after.write(out);
        if (withLimits) {
            limits.write(out);
        }
        out.varLong(timeMillis)
                .u8(pressure.ordinal()
                        | (spill == null ? 0 : WITH_SPILL)
                        | (delivery == null ? 0 : WITH_DELIVERY)
                        | (skipsNumbers ? SKIPS_NUMBERS : 0)
                        | WITH_FORMAT)
                .u8(format);
        if (spill != null) {
            spill.write(out);
        }
        if (delivery != null) {
            delivery.write(out, format);
        }
    }

    public static ReplicationStep read(ByteReader in) {
        return read(in, null);
    }

    /** @param known the limits of a step that was written without them, otherwise null */
    public static ReplicationStep read(ByteReader in, @Nullable BucketLimits known) {
        long owner = in.i64();
        long ownerBefore = in.i64();
        BucketVersion before = BucketVersion.read(in);
        BucketVersion after = BucketVersion.read(in);
        BucketLimits limits = known == null ? BucketLimits.read(in) : known;
        long timeMillis = in.varLong();
        int flags = in.u8();
        int format = (flags & WITH_FORMAT) == 0 ? ReplayedFormat.FIRST : in.u8();
        if (format > FormatVersion.NEWEST) {
            throw new UnknownFormatException("a replication step", format, FormatVersion.NEWEST);
        }
        Spill spill = (flags & WITH_SPILL) == 0 ? null : Spill.read(in);
        DeliveryBudget delivery = (flags & WITH_DELIVERY) == 0 ? null : DeliveryBudget.read(in, format);
        MemoryPressure pressure =
                MemoryPressure.of(flags & ~(WITH_SPILL | WITH_DELIVERY | WITH_FORMAT | SKIPS_NUMBERS));
        boolean skips = (flags & SKIPS_NUMBERS) != 0;
        return new ReplicationStep(
                owner, ownerBefore, before, after, limits, timeMillis, pressure, spill, delivery, format, skips);
    }
}
