package io.covey.bucket;

import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of the owner's node at the moment when it applies a batch: whether it may change buckets, and at which time.
 *
 * @param self the node's incarnation
 * @param term the node's term, on which a majority agreed when it renewed the lease; {@link #NO_TERM} while the node must not change
 *     buckets [serves while it belongs]
 * @param replicasPresent whether the partition has as many backups as configured, all on current members
 * @param isMember whether a node incarnation is a current member
 * @param timeMillis the cluster's time at this node, at which it applies the batch
 * @param room how much room the node's memory has
 * @param watch hears what becomes of messages; null while no operator follows any
 */
public record ApplyContext(
        long self,
        long term,
        boolean replicasPresent,
        LongPredicate isMember,
        long timeMillis,
        NodeCapacity room,
        @Nullable QueueObserver watch) {
    /** The term of a node that must not change buckets. */
    public static final long NO_TERM = -1;

    /** The term of a node without a cluster. */
    public static final long ALONE = 0;

    /** The state of a node with enough memory. */
    public ApplyContext(long self, long term, boolean replicasPresent, LongPredicate isMember, long timeMillis) {
        this(self, term, replicasPresent, isMember, timeMillis, NodeCapacity.ALL);
    }

    /** The state of a node where no operator follows messages. */
    public ApplyContext(
            long self, long term, boolean replicasPresent, LongPredicate isMember, long timeMillis, NodeCapacity room) {
        this(self, term, replicasPresent, isMember, timeMillis, room, null);
    }

    /** Whether the node holds its lease, and a majority has renewed it since the last member left. */
    boolean leaseHeld() {
        return term != NO_TERM;
    }
}
