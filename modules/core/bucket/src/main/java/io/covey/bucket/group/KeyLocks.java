package io.covey.bucket.group;

import io.covey.bucket.loan.LoanReport;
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
    private static final int ANY_KEY = Loan.ANY_KEY;

    private final LoanHolders holders;
    private final LoanHolders.View view;
    private final boolean sticky;
    private final BitSet skipped = new BitSet();

    /** The holder of each slot that has loans. Null while those are the owners. */
    private @Nullable Map<Integer, LoanHolder> locks;

    KeyLocks(LoanHolders holders, LoanHolders.View view, SharedStrategy strategy) {
        this.holders = holders;
        this.view = view;
        this.sticky = strategy == SharedStrategy.STICKY;
        if (!view.keysWithOwners) {
            findLocks();
        }
    }

    private Map<Integer, LoanHolder> findLocks() {
        Map<Integer, LoanHolder> found = new HashMap<>();
        view.keysWithOwners = true;
        for (LoanHolder holder : holders.all()) {
            for (Loan loan : holder.loans) {
                if (!holder.locks(loan)) {
                    continue;
                }
                boolean withOwner = holder == ownerOf(loan.slot);
                view.keysWithOwners &= withOwner && loan.slot != ANY_KEY;
                if (!withOwner || !found.containsKey(loan.slot)) {
                    found.put(loan.slot, holder);
                }
            }
        }
        locks = found;
        return found;
    }

    private LoanHolder ownerOf(int slot) {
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
    LoanHolder pick(int slot, Message message) {
        LoanHolder owner = ownerOf(slot);
        LoanHolder holder = owner.accepts(message) ? owner : substitute(slot, message);
        Map<Integer, LoanHolder> known = locks;
        if (holder != owner || slot == ANY_KEY) {
            known = known == null ? findLocks() : known;
            view.keysWithOwners = false;
        }
        return known == null
                        || (known.getOrDefault(slot, holder) == holder && known.getOrDefault(ANY_KEY, holder) == holder)
                ? holder
                : null;
    }

    void lent(int slot, LoanHolder holder) {
        if (locks != null && !holder.has(LoanReport.OVERDUE)) {
            locks.put(slot, holder);
        }
    }

    private LoanHolder substitute(int slot, Message message) {
        List<LoanHolder> accepting =
                view.owners.stream().filter(each -> each.accepts(message)).toList();
        if (accepting.isEmpty()) {
            accepting =
                    view.active.stream().filter(each -> each.accepts(message)).toList();
        }
        return accepting.get(sticky ? 0 : slot % accepting.size());
    }
}
