package io.covey.bucket.group;

import io.covey.bucket.command.LeaseReport;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.Message;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Picks the members for one pass over the queue of a sticky or hashed group (ADR 0024). A slot's messages are with one
 * connection at a time, and once one of them is skipped, so are all later ones.
 */
final class KeyLocks {
    private static final int ANY_KEY = MessageLease.ANY_KEY;

    private final LeaseHolders holders;
    private final LeaseHolders.View view;
    private final boolean sticky;
    private final BitSet skipped = new BitSet();

    /** The holder of each slot that has leases. Null while those are the owners. */
    private @Nullable Map<Integer, LeaseHolder> locks;

    KeyLocks(LeaseHolders holders, LeaseHolders.View view, SharedStrategy strategy) {
        this.holders = holders;
        this.view = view;
        this.sticky = strategy == SharedStrategy.STICKY;
        if (!view.keysWithOwners) {
            findLocks();
        }
    }

    private Map<Integer, LeaseHolder> findLocks() {
        Map<Integer, LeaseHolder> found = new HashMap<>();
        view.keysWithOwners = true;
        for (LeaseHolder holder : holders.all()) {
            if (holder.has(LeaseReport.OVERDUE)) {
                continue;
            }
            for (MessageLease lease : holder.leases) {
                boolean withOwner = holder == ownerOf(lease.slot);
                view.keysWithOwners &= withOwner && lease.slot != ANY_KEY;
                if (!withOwner || !found.containsKey(lease.slot)) {
                    found.put(lease.slot, holder);
                }
            }
        }
        locks = found;
        return found;
    }

    private LeaseHolder ownerOf(int slot) {
        return view.owners.get(sticky || slot == ANY_KEY ? 0 : slot * view.owners.size() / SharedStrategy.SLOTS);
    }

    /** Returns whether all remaining messages have to wait. */
    boolean blocksAll() {
        return skipped.get(ANY_KEY) || (sticky && !skipped.isEmpty());
    }

    boolean isSkipped(int slot) {
        return skipped.get(slot);
    }

    void skip(int slot) {
        skipped.set(slot);
    }

    /** Returns the connection for a message that some member accepts, or null if another one has its key. */
    @Nullable
    LeaseHolder pick(int slot, Message message) {
        LeaseHolder owner = ownerOf(slot);
        LeaseHolder holder = owner.accepts(message) ? owner : substitute(slot, message);
        Map<Integer, LeaseHolder> known = locks;
        if (holder != owner || slot == ANY_KEY) {
            known = known == null ? findLocks() : known;
            view.keysWithOwners = false;
        }
        return known == null
                        || (known.getOrDefault(slot, holder) == holder && known.getOrDefault(ANY_KEY, holder) == holder)
                ? holder
                : null;
    }

    void leased(int slot, LeaseHolder holder) {
        if (locks != null && !holder.has(LeaseReport.OVERDUE)) {
            locks.put(slot, holder);
        }
    }

    private LeaseHolder substitute(int slot, Message message) {
        List<LeaseHolder> accepting =
                view.owners.stream().filter(each -> each.accepts(message)).toList();
        if (accepting.isEmpty()) {
            accepting =
                    view.active.stream().filter(each -> each.accepts(message)).toList();
        }
        return accepting.get(sticky ? 0 : slot % accepting.size());
    }
}
