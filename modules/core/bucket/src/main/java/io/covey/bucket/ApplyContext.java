package io.covey.bucket;

import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of the owner node while it applies a batch: whether it may modify buckets, and the current time.
 *
 * @param self the node's incarnation
 * @param term the term that a majority granted with the last lease renewal, or {@link #NO_TERM} while the node must not
 *     modify buckets [lease required to serve]
 * @param replicasPresent whether the partition has all configured backups, each on a current member
 * @param isMember tests whether a node incarnation is a current member
 * @param timeMillis the cluster time at which the batch is applied
 * @param pressure the memory pressure level of the node
 * @param observer receives queue events for message tracing; null while no trace is active
 * @param spill set to move waiting messages to disk after the batch
 * @param limits the node's active limits, or null for those that the bucket was created with
 * @param delivery the node's budget for messages in flight, or null for none
 * @param format the cluster's {@link FormatVersion}
 */
public record ApplyContext(
        long self,
        long term,
        boolean replicasPresent,
        LongPredicate isMember,
        long timeMillis,
        MemoryPressure pressure,
        @Nullable QueueObserver observer,
        @Nullable Spill spill,
        @Nullable BucketLimits limits,
        @Nullable DeliveryBudget delivery,
        int format) {
    /** The term of a node that must not change buckets. */
    public static final long NO_TERM = -1;

    /** The term of a standalone node. */
    public static final long STANDALONE_TERM = 0;

    /** Creates the context of a node without memory pressure. */
    public ApplyContext(long self, long term, boolean replicasPresent, LongPredicate isMember, long timeMillis) {
        this(self, term, replicasPresent, isMember, timeMillis, MemoryPressure.ALL);
    }

    /** Creates the context of a node without an active message trace. */
    public ApplyContext(
            long self,
            long term,
            boolean replicasPresent,
            LongPredicate isMember,
            long timeMillis,
            MemoryPressure pressure) {
        this(self, term, replicasPresent, isMember, timeMillis, pressure, null);
    }

    /** Creates a context in the newest format, without a spill. */
    public ApplyContext(
            long self,
            long term,
            boolean replicasPresent,
            LongPredicate isMember,
            long timeMillis,
            MemoryPressure pressure,
            @Nullable QueueObserver observer) {
        this(
                self,
                term,
                replicasPresent,
                isMember,
                timeMillis,
                pressure,
                observer,
                null,
                null,
                null,
                FormatVersion.NEWEST);
    }

    /** Returns a copy with the given spill. */
    public ApplyContext with(@Nullable Spill decided) {
        return with(decided, pressure);
    }

    /** Returns a copy with the given spill and memory pressure. */
    public ApplyContext with(@Nullable Spill decided, MemoryPressure level) {
        return new ApplyContext(
                self, term, replicasPresent, isMember, timeMillis, level, observer, decided, limits, delivery, format);
    }

    /** Returns a copy with the given delivery budget. */
    public ApplyContext withDelivery(@Nullable DeliveryBudget budget) {
        return new ApplyContext(
                self, term, replicasPresent, isMember, timeMillis, pressure, observer, spill, limits, budget, format);
    }

    /** Returns a copy with the given format version. */
    public ApplyContext withFormat(int version) {
        return new ApplyContext(
                self,
                term,
                replicasPresent,
                isMember,
                timeMillis,
                pressure,
                observer,
                spill,
                limits,
                delivery,
                version);
    }

    /** Returns whether the node holds its lease, and a majority has renewed it since the last member left. */
    boolean leaseHeld() {
        return term != NO_TERM;
    }
}
