package io.covey.bucket.group;

import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.DeliveryWait.Cause;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.QueuedMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that have capacity while a message for them waits in one queue, and what they wait for. It starts
 * from the waiting message, so it also finds a wait whose cause it cannot name. It changes nothing, not even a cache.
 */
final class GroupWaits {
    /** How many waiting messages of a queue are attributed to members. */
    static final int SAMPLE_MAX = 4 * GroupQueue.LOOKAHEAD;

    private final GroupQueue queue;
    private final Backlog backlog;
    private final SharedStrategy strategy;
    private final List<LoanHolder> owners;
    private final Map<Integer, LoanHolder> locks = new HashMap<>();

    GroupWaits(GroupQueue queue) {
        this.queue = queue;
        this.backlog = queue.waiting().backlog();
        this.strategy = queue.policy().strategy();
        this.owners = queue.loans.holders.owners(queue.isHome() && strategy == SharedStrategy.STICKY);
        for (LoanHolder holder : strategy.isOrdered() ? queue.loans.holders.all() : List.<LoanHolder>of()) {
            holder.loans.stream().filter(holder::locks).forEach(loan -> locks.put(loan.slot, holder));
        }
    }

    /** Returns the number of waiting messages that {@link #responsibleFor} may be called for. */
    int sampleSize() {
        return owners.isEmpty() ? 0 : Math.min(SAMPLE_MAX, backlog.head().size());
    }

    /** Returns the connection that has the key of a waiting message in an ordered group, or will get it. */
    LoanHolder responsibleFor(int position) {
        int slot = Loan.slotOf(entryAt(position));
        return locks.getOrDefault(Loan.ANY_KEY, locks.getOrDefault(slot, ownerOf(slot, owners, strategy)));
    }

    static LoanHolder ownerOf(int slot, List<LoanHolder> owners, SharedStrategy strategy) {
        boolean first = strategy == SharedStrategy.STICKY || slot == Loan.ANY_KEY;
        return owners.get(first ? 0 : slot * owners.size() / SharedStrategy.SLOTS);
    }

    private QueuedMessage entryAt(int position) {
        return Objects.requireNonNull(backlog.head().at(position));
    }

    /** Returns the wait of each member with capacity that has one. The queue must have a waiting message. */
    Map<LoanHolder, DeliveryWait> find(long nowMillis) {
        Map<LoanHolder, DeliveryWait> waits = new LinkedHashMap<>();
        if (strategy.isOrdered() && sampleSize() > 0) {
            for (int position = 0; position < sampleSize(); position++) {
                LoanHolder owner = ownerOf(Loan.slotOf(entryAt(position)), owners, strategy);
                if (owner.hasCapacity() && !waits.containsKey(owner)) {
                    waits.put(owner, waitOf(owner, position, nowMillis));
                }
            }
        } else if (!strategy.isOrdered() || queue.isHome()) { // the keys of messages on disk are unknown
            QueuedMessage first = backlog.first();
            owners.stream()
                    .filter(each -> each.hasCapacity()
                            && (first == null || each.accepts(first.held().message())))
                    .limit(strategy == SharedStrategy.STICKY ? 1 : Long.MAX_VALUE)
                    .forEach(each -> waits.put(each, waitOf(each, 0, nowMillis)));
        }
        return waits;
    }

    private DeliveryWait waitOf(LoanHolder member, int position, long nowMillis) {
        Cause ofQueue = causeOfQueue();
        if (ofQueue != null) {
            return DeliveryWait.of(ofQueue);
        }
        if (queue.isBackingOff(entryAt(position < GroupQueue.LOOKAHEAD ? position : 0), nowMillis)) {
            return DeliveryWait.of(Cause.RETRY_DELAY);
        }
        if (member.awaitsPredecessor) {
            return DeliveryWait.of(Cause.PREVIOUS_CONNECTION);
        }
        if (strategy.isOrdered() && responsibleFor(position) != member) {
            return new DeliveryWait(Cause.KEY_LOCKED, responsibleFor(position).clientId());
        }
        if (position >= GroupQueue.LOOKAHEAD) {
            return new DeliveryWait(Cause.BUSY_MEMBER, responsibleFor(0).clientId());
        }
        return DeliveryWait.of(
                queue.loans.fitsBudget(member, entryAt(position)) ? Cause.UNKNOWN : Cause.DELIVERY_BUDGET);
    }

    private @Nullable Cause causeOfQueue() {
        if (!queue.isOpen()) {
            return Cause.SPREADING;
        }
        if (queue.waiting().awaitsReceipts()) {
            return Cause.RECEIPTS;
        }
        if (queue.awaitsReview()) {
            return Cause.SET_ASIDE;
        }
        return backlog.first() == null ? Cause.DISK : null;
    }
}
