package io.covey.bucket.session;

import io.covey.bucket.broadcast.Audiences;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.broadcast.DormantQueueSizes;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.slot.HashedSlots;
import io.covey.bucket.slot.KeyHash;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Stands for the dormant sessions of a {@link SessionStore} in the bucket's indexes, and records enough about each that
 * most scans need not decode it. The bucket's totals include a session whether or not it is dormant.
 */
public final class DormantIndex {
    // How much less a dormant session and each of its subscriptions take than the memory account has for them.
    // What remains includes the first run on disk.
    private static final int SAVED_SESSION_BYTES = 336;
    private static final int SAVED_SUBSCRIPTION_BYTES = 168;

    /** What is known about a dormant session. */
    public enum Trait {
        ANY,
        /** It has entries of its own in memory. */
        IN_MEMORY,
        /** It has runs of its own. */
        ON_DISK,
        /** Its runs {@linkplain SpilledQueue#needsReviews need reviews}. */
        REVIEWED,
        /** It is in an audience, or has messages in a broadcast log. */
        BROADCASTS,
        /** Its backlog includes withheld messages, which another queue has. */
        WITHHOLDS,
        /** It has a subscription whose scope is partial. */
        PARTIAL_SCOPES,
        /** The spill planner has yet to check it for a read. */
        READ_REQUESTED
    }

    private final SpillIndex spillIndex;
    private final SubscriptionIndex index;
    private final DormantQueueSizes sizes;
    private final KeyHash keyHash = KeyHash.current();
    private final HashedSlots byClientId = new HashedSlots();
    private final Map<Trait, BitSet> traits = new EnumMap<>(Trait.class);
    private long savedBytes;

    /** An upper bound for all dormant sessions. */
    private long expirySecondsBound;

    DormantIndex(SpillIndex spillIndex, SubscriptionIndex index, Audiences audiences) {
        this.spillIndex = spillIndex;
        this.index = index;
        this.sizes = audiences.dormantSizes();
        for (Trait trait : Trait.values()) {
            traits.put(trait, new BitSet());
        }
    }

    public int size() {
        return byClientId.size();
    }

    /** Returns how much less memory the sessions take than if all were decoded. */
    public long savedBytes() {
        return savedBytes - index.dormant().trieBytes() - sizes.cohortBytes();
    }

    /** Returns the slots that may have this client id. */
    int[] candidates(String clientId) {
        return byClientId.find(keyHash.of(clientId));
    }

    public boolean has(Trait trait, int slot) {
        return slots(trait).get(slot);
    }

    /** Returns the first slot with a trait from this one on, or {@link SlotTable#NONE}. */
    public int next(Trait trait, int from) {
        return slots(trait).nextSetBit(from);
    }

    /** Returns a number above all slots with a trait. */
    public int end(Trait trait) {
        return slots(trait).length();
    }

    public boolean hasReadRequests() {
        return !slots(Trait.READ_REQUESTED).isEmpty();
    }

    public void requestRead(int slot) {
        slots(Trait.READ_REQUESTED).set(slot);
    }

    private BitSet slots(Trait trait) {
        return Objects.requireNonNull(traits.get(trait));
    }

    /**
     * Replaces the objects of a session in all indexes by its slot.
     *
     * @param inserted false if its subscriptions come from a snapshot, and are not in the trie
     */
    void add(DurableState durable, boolean inserted) {
        int slot = durable.session().slot;
        SpilledQueue spilled = durable.queue().backlog().spilled();
        BroadcastReader reader = BroadcastReader.of(durable.queue());
        byClientId.add(keyHash.of(durable.clientId()), slot);
        index.detach(durable, inserted);
        boolean readsRuns = spilled != null && spillIndex.detach(spilled, slot);
        boolean readsLogs = reader != null && reader.detach(slot);
        slots(Trait.ANY).set(slot);
        mark(Trait.IN_MEMORY, slot, durable.queue().backlog().sizeInMemory() > 0);
        mark(Trait.ON_DISK, slot, spilled != null);
        mark(Trait.REVIEWED, slot, spilled != null && spilled.needsReviews());
        mark(Trait.BROADCASTS, slot, reader != null);
        mark(Trait.WITHHOLDS, slot, durable.queue().backlog().withholding() != null);
        mark(
                Trait.PARTIAL_SCOPES,
                slot,
                index.hasPartialScopes() && !durable.partialSubscriptions().isEmpty());
        mark(Trait.READ_REQUESTED, slot, readsRuns || readsLogs);
        savedBytes += savedBy(durable);
        measure(durable);
    }

    private void mark(Trait trait, int slot, boolean applies) {
        if (applies) {
            slots(trait).set(slot);
        }
    }

    /** Reverts {@link #add} for the decoded session. */
    void remove(DurableState durable) {
        int slot = durable.session().slot;
        SpilledQueue spilled = durable.queue().backlog().spilled();
        BroadcastReader reader = BroadcastReader.of(durable.queue());
        byClientId.remove(keyHash.of(durable.clientId()), slot);
        index.attach(durable);
        if (spilled != null) {
            spillIndex.attach(spilled, slot, has(Trait.READ_REQUESTED, slot));
        }
        if (reader != null) {
            reader.attach(slot, has(Trait.READ_REQUESTED, slot));
        }
        for (BitSet slots : traits.values()) {
            slots.clear(slot);
        }
        sizes.remove(slot);
        savedBytes -= savedBy(durable);
    }

    private static long savedBy(DurableState durable) {
        return SAVED_SESSION_BYTES + (long) SAVED_SUBSCRIPTION_BYTES * durable.subscriptionCount();
    }

    /** Returns false if the queue of this dormant session is certainly within the limits. */
    public boolean mayExceed(int slot, BucketLimits limits) {
        return sizes.mayExceed(slot, limits);
    }

    /**
     * Returns whether any dormant session may have a longer Session Expiry Interval. If so, the caller must
     * {@link #measure} all of them.
     */
    public boolean resetExpiryBoundAbove(long expirySecondsMax) {
        boolean above = expirySecondsBound > expirySecondsMax;
        expirySecondsBound = above ? 0 : expirySecondsBound;
        return above;
    }

    /** Updates the bounds from a dormant session or its copy. */
    public void measure(DurableState durable) {
        sizes.measure(durable.session().slot, durable.queue());
        if (!SessionKind.isWithheld(durable.clientId())) { // it ends with its client's session
            expirySecondsBound = Math.max(expirySecondsBound, durable.session().expirySeconds());
        }
    }
}
