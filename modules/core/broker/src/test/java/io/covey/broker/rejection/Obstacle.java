package io.covey.broker.rejection;

import io.covey.bucket.model.QuotaReason;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A reason to reject a message. {@link Bench} puts it into effect for some seconds. */
@NullMarked
enum Obstacle {
    NONE(null),
    /** The subscriber's queue holds small messages only. */
    QUEUE(QuotaReason.QUEUE),
    /** Every partition holds small messages only. */
    BUCKET(QuotaReason.BUCKET),
    NODE(QuotaReason.NODE),
    SINK(QuotaReason.QUEUE),
    STORAGE(QuotaReason.STORAGE),
    /** No new topic can be retained. */
    RETAINED_COUNT(QuotaReason.RETAINED_MESSAGES),
    /** Only small messages can be retained. */
    RETAINED_BYTES(QuotaReason.RETAINED_BYTES),
    /** Like {@link #RETAINED_BYTES}, on a node whose operator prefers dropping to rejecting. */
    RETAINED_EVICT(QuotaReason.RETAINED_BYTES),
    /** No further delayed message can be stored. */
    DELAYED_COUNT(QuotaReason.DELAYED_MESSAGES),
    /** A full sink holds up so many receipts that every partition has reached its limit for them. */
    RECEIPTS(QuotaReason.RECEIPTS),
    TENANT_QUEUED(QuotaReason.TENANT),
    TENANT_RETAINED(QuotaReason.TENANT),
    TENANT_DELETED(null),
    /** A validation rejects the large messages. */
    INVALID(null),
    /** A validation cannot decide about the large messages. */
    UNDECIDED(null),
    /** The ACL denies the topic. */
    DENIED(null),
    /** The large messages have returned through a ring of bridges. */
    LOOP(null);

    final @Nullable QuotaReason quota;

    Obstacle(@Nullable QuotaReason quota) {
        this.quota = quota;
    }

    boolean needsRetain() {
        return name().contains("RETAINED");
    }

    boolean needsTenant() {
        return name().startsWith("TENANT");
    }
}
