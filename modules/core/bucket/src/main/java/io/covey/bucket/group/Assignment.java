package io.covey.bucket.group;

import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.queue.EntryRing;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One pass that lends the waiting messages of a group's queue to its members. The queue must have an active member. */
final class Assignment {
    /**
     * A part gives a member up to this many consecutive messages of one batch. They then share a notification, a socket write
     * and a report, which matters with hundreds of members.
     */
    private static final int TURN_MESSAGES_MAX = 8;

    private final GroupQueue queue;
    private final QueueLoans loans;
    private final LoanHolders.View view;
    private final @Nullable KeyLocks keys;
    private final boolean mayTransfer;
    private final long nowMillis;
    private @Nullable LoanHolder inTurn;
    private int turnMessages;

    /**
     * Keeps the order of keys while their messages are being rejected.
     *
     * @param undecided the slots with an earlier message that may still be rejected, and must then be set aside first
     * @param blocked the slots with a rejected message that stays in its place
     */
    private record RejectedKeys(BitSet undecided, BitSet blocked) {}

    /** @param mayTransfer whether the outbox has capacity for QoS 2 messages */
    Assignment(GroupQueue queue, boolean mayTransfer, long nowMillis) {
        SharedStrategy strategy = queue.policy().strategy();
        this.queue = queue;
        this.loans = queue.loans;
        this.view = queue.view();
        this.keys = strategy.isOrdered() ? new KeyLocks(loans.holders, view, strategy) : null;
        this.mayTransfer = mayTransfer;
        this.nowMillis = nowMillis;
    }

    /**
     * Lends messages from the head of a backlog, and sets aside those that no member accepts, or skips them if they are
     * rewound.
     *
     * @param lookahead how many messages may be skipped
     * @return whether a message may be waiting for a member that accepts it
     */
    boolean run(GroupBacklog from, int lookahead) {
        EntryRing head = from.backlog().head();
        boolean setAside = from.name().setAside();
        BitSet taken = new BitSet();
        List<QueuedMessage> unwanted = new ArrayList<>();
        RejectedKeys rejected = view.restricted && queue.keepsOrderOfRejected()
                ? new RejectedKeys(loans.lentSlots(), new BitSet())
                : null;
        boolean remaining = false;
        for (int position = 0, skipped = 0; position < head.size() && skipped < lookahead; position++) {
            QueuedMessage entry = Objects.requireNonNull(head.at(position));
            int slot = Loan.slotOf(entry);
            boolean accepted = isAccepted(entry.held().message()) && (rejected == null || !rejected.blocked.get(slot));
            boolean movable = !accepted && !setAside && (rejected == null || !rejected.undecided.get(slot));
            if (movable || from.isExpired(entry, nowMillis)) {
                unwanted.add(entry);
                taken.set(position);
                continue;
            }
            if (rejected != null) {
                (accepted ? rejected.undecided : rejected.blocked).set(slot);
            }
            boolean backingOff = queue.isBackingOff(entry, nowMillis);
            if (backingOff && keys != null) {
                keys.skip(slot); // [message ordering]
            }
            if (accepted
                    && !backingOff
                    && loan(entry, setAside, position + 1 < from.backlog().size())) {
                taken.set(position);
                continue;
            }
            skipped++;
            remaining |= accepted;
            if (accepted && (!backingOff || keys != null) && blocksAll()) {
                break;
            }
        }
        from.takeWaiting(taken);
        unwanted.forEach(entry -> dropOrSetAside(entry, from));
        return remaining || (from.backlog().first() == null && !from.backlog().isEmpty());
    }

    private void dropOrSetAside(QueuedMessage entry, GroupBacklog from) {
        GroupHistory history = queue.history();
        if (from.isExpired(entry, nowMillis)) { // [MQTT-3.3.2-5]
            from.reportExpired(entry.held().message());
            if (history != null && Loan.isRewound(entry)) {
                history.countDropped();
            }
            from.drop(entry);
        } else if (history != null && Loan.isRewound(entry)) { // set aside, it would count towards the group's limits
            history.countSkipped();
            from.drop(entry);
        } else {
            queue.setAside().putLast(entry);
        }
    }

    private boolean isAccepted(Message message) {
        if (!view.restricted) {
            return true;
        }
        for (LoanHolder holder : queue.setsAsideForOverdue() ? view.owners : view.active) {
            if (holder.accepts(message)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether no message can follow one that was skipped. */
    private boolean blocksAll() {
        return !loans.holders.hasCapacity() || (keys == null ? !view.restricted || view.oneClient : keys.blocksAll());
    }

    private boolean loan(QueuedMessage entry, boolean setAside, boolean moreWaiting) {
        LoanHolder holder = keys == null ? nextInTurn(entry) : holderOfKey(keys, entry);
        if (holder != null) {
            loans.loan(holder, entry, setAside, moreWaiting);
        }
        return holder != null;
    }

    private @Nullable LoanHolder nextInTurn(QueuedMessage entry) {
        LoanHolder holder = inTurn;
        if (holder != null
                && !queue.isHome()
                && turnMessages++ < TURN_MESSAGES_MAX
                && holder.hasCapacity()
                && holder.accepts(entry.held().message())
                && canTake(holder, entry)) {
            return holder;
        }
        holder = firstTaker(loans.holders.idle, entry);
        inTurn = holder != null ? holder : firstTaker(loans.holders.busy, entry);
        turnMessages = 1;
        return inTurn;
    }

    private @Nullable LoanHolder firstTaker(ArrayDeque<LoanHolder> ready, QueuedMessage entry) {
        for (LoanHolder holder : ready) {
            if (holder.accepts(entry.held().message()) && canTake(holder, entry)) {
                return holder;
            }
        }
        return null;
    }

    private @Nullable LoanHolder holderOfKey(KeyLocks locks, QueuedMessage entry) {
        int slot = Loan.slotOf(entry);
        LoanHolder holder =
                locks.isSkipped(slot) ? null : locks.pick(slot, entry.held().message());
        if (holder == null || !holder.hasCapacity() || !canTake(holder, entry)) {
            locks.skip(slot);
            return null;
        }
        locks.lent(slot, holder);
        return holder;
    }

    private boolean canTake(LoanHolder holder, QueuedMessage entry) {
        return !holder.awaitsPredecessor
                && (mayTransfer || entry.qos() != QoS.EXACTLY_ONCE)
                && loans.isWithinBudget(holder, entry);
    }
}
