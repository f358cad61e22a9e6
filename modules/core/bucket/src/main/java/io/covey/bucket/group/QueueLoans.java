package io.covey.bucket.group;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.group.Loan.State;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.memory.DeliveryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Begins and ends the loans of one queue of a group, and applies the reports of their holders. */
final class QueueLoans {
    /** A holder gets this fraction of a session's byte limit from a home queue. */
    private static final int HOME_DIVISOR = 2;

    /** It gets less from a part, because it may hold messages of all parts. */
    private static final int PART_DIVISOR = 16;

    /** How many members a part serves beyond the budget. With only one, a stalled member would stop the group. */
    private static final int HOLDERS_BEYOND_BUDGET = 2;

    final LoanHolders holders = new LoanHolders();
    final FailedLoans failures;

    private final GroupQueue queue;
    private final GroupContext context;
    private int count;

    QueueLoans(GroupQueue queue, GroupContext context) {
        this.queue = queue;
        this.context = context;
        this.failures = new FailedLoans(this, queue, context);
    }

    QueueName queueName() {
        return queue.name();
    }

    int count() {
        return count;
    }

    /** Returns the slots of the loans, except the overdue ones. */
    BitSet lentSlots() {
        BitSet slots = new BitSet();
        for (LoanHolder holder : holders.all()) {
            for (Loan loan : holder.loans) {
                if (holder.locks(loan)) {
                    slots.set(loan.slot);
                }
            }
        }
        return slots;
    }

    /** @param flags the state until the first report */
    LoanHolder attach(GroupCommand.Attach attach, int flags) {
        LoanHolder holder = new LoanHolder(attach.connection(), attach.window());
        holder.flags = flags;
        holder.declaration = queue.declaration();
        context.memory().add(holder.bytes());
        holders.add(holder);
        holders.relist(holder);
        if (!queue.isHome()) { // all parts would otherwise begin their turns with the same members
            holders.skipTurns(SharedStrategy.weight(
                    holder.clientId().hashCode(), queue.name().part()));
        }
        queue.reviewSetAside();
        return holder;
    }

    /** Returns whether the delivery budget allows another loan. No member of a group is left without any message. */
    boolean isWithinBudget(LoanHolder holder, QueuedMessage entry) {
        DeliveryAccount budget = context.memory().delivery();
        if (!holder.loans.isEmpty()) {
            return budget.admits(budgetedWith(holder, entry.queueBytes()), holder.progressAtMillis);
        }
        if (queue.isHome()
                || holder.has(LoanReport.STARVED)
                || budget.admits(entry.queueBytes(), budget.nowMillis())
                || !isProgressing()) {
            return true;
        }
        // Only the member's shard knows whether it has a message of another part.
        if (!holder.throttleReported && context.memory().hasFormat(ReplayedFormat.OVERDUE_LOANS)) {
            holder.throttleReported = true;
            context.grants().remind(holder, LoanGrant.THROTTLED);
        }
        return false;
    }

    /** Returns whether the window and the delivery budget of some member may allow a loan of this size. */
    boolean mayLend(long entryBytes) {
        DeliveryAccount budget = context.memory().delivery();
        Predicate<LoanHolder> admits = holder ->
                holder.loans.isEmpty() || budget.admits(budgetedWith(holder, entryBytes), holder.progressAtMillis);
        return holders.idle.stream().anyMatch(admits) || holders.busy.stream().anyMatch(admits);
    }

    private long budgetedWith(LoanHolder holder, long entryBytes) {
        return (holder.lentBytes + entryBytes) * (queue.isHome() ? HOME_DIVISOR : PART_DIVISOR);
    }

    /** Returns whether another loan is within the holder's share of the budget, without the exceptions. */
    boolean fitsBudget(LoanHolder holder, QueuedMessage entry) {
        return budgetedWith(holder, entry.queueBytes())
                <= context.memory().delivery().sessionBytesMax(holder.progressAtMillis);
    }

    /** Returns whether a loan will end soon, and thereby allow the next. */
    private boolean isProgressing() {
        return count >= HOLDERS_BEYOND_BUDGET
                && holders.all().stream()
                                .filter(each ->
                                        !each.loans.isEmpty() && !each.has(LoanReport.OVERDUE | LoanReport.CLOSED))
                                .limit(HOLDERS_BEYOND_BUDGET)
                                .count()
                        == HOLDERS_BEYOND_BUDGET;
    }

    /** Lends an entry, which the caller removes from its backlog. */
    void loan(LoanHolder holder, QueuedMessage entry, boolean setAside, boolean moreWaiting) {
        Loan loan = new Loan(holder.nextSequence++, entry, setAside);
        queue.lent(entry);
        if (holder.loans.isEmpty()) {
            progressed(holder);
        }
        holder.loans.add(loan);
        account(holder, loan, 1);
        holder.flags &= ~LoanReport.STARVED;
        holder.throttleReported = false;
        if (queue.policy().strategy().isOrdered()) {
            holders.relist(holder);
        } else {
            holders.moveToEnd(holder);
        }
        holder.recallRequested = false;
        context.grants().send(holder, loan.sequence);
        holder.notifyFlags |= moreWaiting && !holder.hasCapacity() ? LoanGrant.BACKLOGGED : 0;
    }

    private void account(LoanHolder holder, Loan loan, int by) {
        long recentBefore = recentBytes(holder);
        count += by;
        holder.accounted += by;
        holder.lentBytes += by * loan.bytes;
        context.memory().delivery().add(by * loan.bytes, by * loan.bytes);
        context.memory().delivery().addRecent(holder.progressAtMillis, recentBytes(holder) - recentBefore);
    }

    /** No budget can deny the only loan of a home queue, so it counts like a stalled one from the start. */
    private long recentBytes(LoanHolder holder) {
        return queue.isHome() && holder.accounted == 1 ? 0 : holder.lentBytes;
    }

    private void progressed(LoanHolder holder) {
        holder.progressAtMillis = context.memory().delivery().progressed(recentBytes(holder), holder.progressAtMillis);
    }

    /** Applies a report. Returns the response, or null if the shard needs none. */
    Result.Settled.@Nullable Outcome settle(LoanHolder holder, LoanReport report, long nowMillis) {
        for (int i = 0; i < report.unacknowledged().size(); i++) {
            LoanReport.Unacknowledged ended = report.unacknowledged().get(i);
            acknowledge(holder, ended.sequence(), ended.reason());
        }
        for (long sequence : report.completed()) {
            acknowledge(holder, sequence, DeliveryOutcome.ACKNOWLEDGED);
        }
        failures.apply(holder, report, nowMillis);
        long firstTransfer = context.outbox().lastNumber() + 1;
        // A message whose order matters stays in the session, since later ones would overtake it while it returns.
        long orderedEpoch = report.transferred().length > 0 && queue.keepsOrder()
                ? holder.connection.epoch()
                : OutboxEffect.TransferToSession.UNORDERED;
        for (long sequence : report.transferred()) {
            transfer(holder, sequence, orderedEpoch);
        }
        for (long sequence : report.begun()) {
            Loan loan = holder.find(sequence);
            if (loan != null && loan.state == State.LENT) {
                loan.state = State.BEGUN;
            }
        }
        for (long sequence : report.overdue()) {
            Loan loan = holder.find(sequence);
            if (loan != null) {
                loan.overdue = true;
            }
        }
        holder.window = report.window();
        holder.received = report.received();
        LoanReport.Recall recall = report.recall();
        if (recall != null) {
            recall(holder, recall);
        }
        if (report.has(LoanReport.FETCH)) {
            context.grants().send(holder, holder.received);
        }
        setFlags(holder, report.flags() & ~LoanReport.FETCH, nowMillis);
        holders.relist(holder);
        queue.touch();
        return recall == null && report.boundCount() == 0
                ? null
                : new Result.Settled.Outcome(
                        report.feed(),
                        holder.nextSequence,
                        firstTransfer,
                        context.outbox().lowestNumber(),
                        orderedEpoch);
    }

    private void acknowledge(LoanHolder holder, long sequence, String reason) {
        Loan loan = holder.find(sequence);
        if (loan == null || loan.state == State.RETURNED) {
            return;
        }
        if (loan.entry != null) {
            queue.waiting().recordOutcome(holder.clientId(), loan.entry.held().message(), reason);
        }
        complete(holder, loan);
        holder.completed++;
        progressed(holder);
        if (holder.isRestricted() && sequence >= holder.rejectedBelow) {
            queue.setSelective(true);
        }
    }

    private void setFlags(LoanHolder holder, int flags, long nowMillis) {
        int raised = flags & ~holder.flags;
        if (((flags ^ holder.flags) & LoanReport.OVERDUE) != 0 && queue.setsAsideForOverdue()) {
            queue.reviewSetAside();
        }
        if (flags != holder.flags) {
            holder.flags = flags;
            holders.changed();
        }
        if ((raised & LoanReport.CLOSED) != 0) {
            holder.closedAtMillis = nowMillis;
            takeBack(holder, 0, new long[0]);
        } else if ((raised & LoanReport.RESUMED) != 0 && count > 0) {
            unlock(nowMillis);
        }
    }

    private void complete(LoanHolder holder, Loan loan) {
        holder.loans.remove(loan);
        account(holder, loan, -1);
        if (loan.entry != null) {
            queue.waiting().drop(loan.entry);
        }
        if (loan.state == State.TRANSFERRING) {
            context.transfers().remove(loan.transfer);
        }
        if (holder.returning) {
            requeueReturned(holder);
        }
    }

    /** Ends a loan whose message has left it. The holder may be closed, and have waited only for this. */
    void release(LoanHolder holder, Loan loan) {
        holder.loans.remove(loan);
        account(holder, loan, -1);
        requeueReturned(holder);
        queue.touch();
    }

    /** Moves a QoS 2 message into its member's session [MQTT-4.8.2-4] [MQTT-4.8.2-5]. */
    private void transfer(LoanHolder holder, long sequence, long orderedEpoch) {
        Loan loan = holder.find(sequence);
        if (loan == null || loan.state != State.LENT) {
            return;
        }
        GroupCommand.Attachment to = holder.connection;

        QueuedMessage entry = loan.entry();
        loan.state = State.TRANSFERRING;
        loan.entry = null;
        loan.transfer = context.outbox()
                .addUnlisted(new OutboxEffect.TransferToSession(
                        queue.name().name(),
                        to.clientId(),
                        to.incarnation(),
                        entry.held().message(),
                        orderedEpoch));
        context.transfers().put(loan.transfer, new GroupContext.Transfer(this, holder, loan));
        queue.waiting().drop(entry);
    }

    /** @param declined the message if the session has declined it, or null if the session has it */
    void transferDecided(LoanHolder holder, Loan loan, @Nullable Message declined) {
        loan.state = declined == null ? State.TRANSFERRED : State.RETURNED;
        if (declined != null) {
            holder.returning = true;
            loan.entry = Loan.entryOf(new RefCountedMessage(declined), loan.slot);
            queue.waiting().hold(loan.entry());
        }
        requeueReturned(holder);
    }

    private void recall(LoanHolder holder, LoanReport.Recall recall) {
        if (holder.isChangedBy(recall)) {
            context.memory().add(holder.restrict(recall));
            holders.changed();
            queue.setSelective(!holder.hasDeniedTopics() && holder.isRestricted());
        }
        holder.received = holder.nextSequence;
        if (recall.clearDenied()) {
            queue.reviewSetAside();
        }
        takeBack(holder, recall.fromSequence(), recall.unsent());
    }

    /** Requeues a holder's messages from a sequence on and some earlier ones, except transferred ones [MQTT 5.0, 4.8.2]. */
    private void takeBack(LoanHolder holder, long fromSequence, long[] earlier) {
        for (Loan loan : holder.loans) {
            if ((loan.sequence >= fromSequence || Arrays.binarySearch(earlier, loan.sequence) >= 0)
                    && loan.entry != null) {
                loan.state = State.RETURNED;
                holder.returning = true;
            }
        }
        requeueReturned(holder);
    }

    private void requeueReturned(LoanHolder holder) {
        if ((!holder.returning && !holder.has(LoanReport.CLOSED)) || holder.isTransferring() || holder.awaitsRecall()) {
            holders.relist(holder);
            return;
        }
        holder.returning = false;
        for (Iterator<Loan> loans = holder.loans.descendingIterator(); loans.hasNext(); ) {
            Loan loan = loans.next();
            if (loan.state == State.RETURNED) {
                loans.remove();
                account(holder, loan, -1);
                queue.requeue(loan);
            }
        }
        holders.relist(holder);
        queue.touch();
        if (holder.has(LoanReport.CLOSED)) {
            holders.changed();
            if (!locksKeys(holder)) {
                remove(holder);
            }
        }
    }

    /** Returns whether later messages must wait for those that a closed connection has left in its session. */
    private boolean locksKeys(LoanHolder closed) {
        // An ended session returns its messages to the home queue, possibly after its client has joined again.
        boolean awaitsReturn = !closed.expectsNoReturn && !closed.has(LoanReport.LEAVING);
        return !closed.loans.isEmpty()
                && queue.policy().strategy().isOrdered()
                && holders.all().stream()
                        .noneMatch(each -> each.has(LoanReport.RESUMED)
                                && each.clientId().equals(closed.clientId())
                                && each.connection.epoch() > closed.connection.epoch()
                                && (!awaitsReturn || each.connection.incarnation() == closed.connection.incarnation()));
    }

    /** Removes the closed holders whose sessions have completed their messages, or have exceeded the stall timeout. */
    private void unlock(long nowMillis) {
        removeClosed(holder -> !locksKeys(holder)
                || nowMillis - holder.closedAtMillis >= queue.policy().stallMillis());
    }

    /** Unlocks the keys of a session that has left the group, and has returned its messages. */
    void sessionLeft(String clientId, long incarnation) {
        Predicate<LoanHolder> ofSession =
                holder -> holder.clientId().equals(clientId) && holder.connection.incarnation() == incarnation;
        holders.all().stream().filter(ofSession).forEach(holder -> holder.expectsNoReturn = true);
        removeClosed(ofSession);
    }

    /** Removes the matching holders whose connections have closed and whose transfers are decided. */
    private void removeClosed(Predicate<LoanHolder> over) {
        holders.all().stream()
                .filter(each -> each.has(LoanReport.CLOSED) && !each.isTransferring() && over.test(each))
                .toList()
                .forEach(this::remove);
    }

    /** Removes a closed holder. Its loans must have no entries. */
    private void remove(LoanHolder holder) {
        holder.loans.forEach(loan -> account(holder, loan, -1));
        holder.loans.clear();
        context.memory().add(-holder.bytes());
        holders.remove(holder);
        queue.touch();
    }

    /** Closes the matching connections, whose node is gone without a last report. */
    void closeLost(Predicate<ShardAddress> lost, long nowMillis) {
        for (LoanHolder holder : List.copyOf(holders.all())) {
            if (holder.has(LoanReport.CLOSED) || !lost.test(holder.connection.shard())) {
                continue;
            }
            for (Loan loan : List.copyOf(holder.loans)) {
                if (loan.state == State.BEGUN && !failures.keepLost(holder, loan)) { // [MQTT-4.8.2-5]
                    queue.waiting().lose(queue.waiting().markSent(loan.entry()), DropReport.Cause.MEMBER_LOST, 0);
                    loan.entry = null;
                    complete(holder, loan);
                }
            }
            setFlags(holder, holder.flags | LoanReport.CLOSED, nowMillis);
        }
    }

    /** Repeats the notifications that may have been lost. */
    void remind() {
        for (LoanHolder holder : holders.all()) {
            holder.recallRequested = false;
            holder.throttleReported = false;
            if (holder.isActive() && holder.received < holder.nextSequence) {
                context.grants().remind(holder, 0);
            }
        }
    }

    void tick(long nowMillis) {
        remind();
        if (count > 0) {
            unlock(nowMillis);
        }
    }

    /** Requests the unsent messages of busy members for an idle one. */
    void requestRecalls(List<LoanHolder> busy) {
        if (busy.isEmpty() || holders.idle.stream().allMatch(each -> each.isRestricted() || each.awaitsPredecessor)) {
            return;
        }
        for (LoanHolder holder : busy) {
            if (!holder.recallRequested && !holder.loans.isEmpty()) {
                holder.recallRequested = true;
                context.grants().remind(holder, LoanGrant.WANTED);
            }
        }
    }

    /** Ends all loans with the group. Connections still deliver what they have, and report what they return. */
    void clear() {
        for (LoanHolder holder : List.copyOf(holders.all())) {
            for (Loan loan : holder.loans) {
                QueuedMessage entry =
                        loan.entry == null ? null : queue.waiting().markSent(loan.entry);
                if (entry == null) {
                    context.transfers().remove(loan.transfer);
                } else if (holder.has(LoanReport.LEAVING) && loan.state != State.RETURNED) {
                    queue.waiting()
                            .recordOutcome(
                                    holder.clientId(), entry.held().message(), DropReport.Cause.GROUP_ENDED.reason());
                    queue.waiting().drop(entry);
                } else {
                    queue.waiting().lose(entry, DropReport.Cause.GROUP_ENDED, 0);
                }
            }
            holder.flags |= LoanReport.CLOSED;
            holders.relist(holder);
            remove(holder);
        }
    }

    void read(QueueDecoder snapshot) {
        holders.read(snapshot);
        for (LoanHolder holder : holders.all()) {
            context.memory().add(holder.bytes());
            holder.declaration = queue.declaration();
            for (Loan loan : holder.loans) {
                account(holder, loan, 1);
                if (loan.entry != null) {
                    queue.waiting().hold(loan.entry);
                } else if (loan.state == State.TRANSFERRING) {
                    context.transfers().put(loan.transfer, new GroupContext.Transfer(this, holder, loan));
                }
            }
        }
    }
}
