package io.covey.bucket.group;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.LeaseGrant;
import io.covey.bucket.command.LeaseReport;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.group.MessageLease.State;
import io.covey.bucket.memory.DeliveryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Begins and ends the leases of one queue of a group, and applies the reports of their holders. */
final class QueueLeases {
    /** A holder gets this fraction of a session's byte limit from a home queue. */
    private static final int HOME_DIVISOR = 2;

    /** It gets less from a part, because it may hold messages of all parts. */
    private static final int PART_DIVISOR = 16;

    /** How many members a part serves beyond the budget. With only one, a stalled member would stop the group. */
    private static final int HOLDERS_BEYOND_BUDGET = 2;

    final LeaseHolders holders = new LeaseHolders();
    private final GroupQueue queue;
    private final GroupContext context;
    private int count;

    QueueLeases(GroupQueue queue, GroupContext context) {
        this.queue = queue;
        this.context = context;
    }

    QueueName queueName() {
        return queue.name();
    }

    int count() {
        return count;
    }

    /** Returns the slots of the leases, except those of overdue members. */
    BitSet leasedSlots() {
        BitSet slots = new BitSet();
        for (LeaseHolder holder : holders.all()) {
            if (!holder.has(LeaseReport.OVERDUE)) {
                holder.leases.forEach(lease -> slots.set(lease.slot));
            }
        }
        return slots;
    }

    LeaseHolder attach(GroupCommand.Attach attach) {
        LeaseHolder holder = new LeaseHolder(attach.connection(), attach.window());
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

    /** Returns whether the delivery budget allows another lease. No member of a group is left without any message. */
    boolean isWithinBudget(LeaseHolder holder, QueuedMessage entry) {
        DeliveryAccount budget = context.memory().delivery();
        if (holder.leases.isEmpty()) {
            return queue.isHome() || budget.admits(entry.queueBytes()) || !isProgressing();
        }
        return budget.admits(
                (holder.leasedBytes + entry.queueBytes()) * (queue.isHome() ? HOME_DIVISOR : PART_DIVISOR));
    }

    /** Returns whether a lease will end soon, and thereby allow the next. */
    private boolean isProgressing() {
        return count >= HOLDERS_BEYOND_BUDGET
                && holders.all().stream()
                                .filter(each ->
                                        !each.leases.isEmpty() && !each.has(LeaseReport.OVERDUE | LeaseReport.CLOSED))
                                .limit(HOLDERS_BEYOND_BUDGET)
                                .count()
                        == HOLDERS_BEYOND_BUDGET;
    }

    /** Leases an entry, which the caller removes from its backlog. */
    void lease(LeaseHolder holder, QueuedMessage entry, boolean setAside, boolean moreWaiting) {
        MessageLease lease = new MessageLease(holder.nextSequence++, entry, setAside);
        holder.leases.add(lease);
        account(holder, lease, 1);
        if (queue.policy().strategy().isOrdered()) {
            holders.relist(holder);
        } else {
            holders.moveToEnd(holder);
        }
        holder.recallRequested = false;
        context.grants().send(holder, lease.sequence);
        holder.notifyFlags |= moreWaiting && !holder.hasCapacity() ? LeaseGrant.BACKLOGGED : 0;
    }

    private void account(LeaseHolder holder, MessageLease lease, int by) {
        count += by;
        holder.leasedBytes += by * lease.bytes;
        context.memory().delivery().add(by * lease.bytes, by * lease.bytes);
    }

    /** Applies a report. Returns the response, or null if the shard needs none. */
    Result.Settled.@Nullable Outcome settle(LeaseHolder holder, LeaseReport report, long nowMillis) {
        for (long sequence : report.completed()) {
            acknowledge(holder, sequence);
        }
        long firstTransfer = context.outbox().lastNumber() + 1;
        // A message whose order matters stays in the session, since later ones would overtake it while it returns.
        long orderedEpoch = report.transferred().length > 0 && queue.keepsOrder()
                ? holder.connection.epoch()
                : OutboxEffect.TransferToSession.UNORDERED;
        for (long sequence : report.transferred()) {
            transfer(holder, sequence, orderedEpoch);
        }
        for (long sequence : report.begun()) {
            MessageLease lease = holder.find(sequence);
            if (lease != null && lease.state == State.LEASED) {
                lease.state = State.BEGUN;
            }
        }
        holder.window = report.window();
        holder.received = report.received();
        LeaseReport.Recall recall = report.recall();
        if (recall != null) {
            recall(holder, recall);
        }
        if (report.has(LeaseReport.FETCH)) {
            context.grants().send(holder, holder.received);
        }
        setFlags(holder, report.flags() & ~LeaseReport.FETCH, nowMillis);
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

    private void acknowledge(LeaseHolder holder, long sequence) {
        MessageLease lease = holder.find(sequence);
        if (lease == null || lease.state == State.RETURNED) {
            return;
        }
        complete(holder, lease);
        holder.completed++;
        if (holder.isRestricted() && sequence >= holder.rejectedBelow) {
            queue.setSelective(true);
        }
    }

    private void setFlags(LeaseHolder holder, int flags, long nowMillis) {
        int raised = flags & ~holder.flags;
        if (flags != holder.flags) {
            holder.flags = flags;
            holders.changed();
        }
        if ((raised & LeaseReport.CLOSED) != 0) {
            holder.closedAtMillis = nowMillis;
            takeBack(holder, 0, new long[0]);
        } else if ((raised & LeaseReport.RESUMED) != 0 && count > 0) {
            unlock(nowMillis);
        }
    }

    private void complete(LeaseHolder holder, MessageLease lease) {
        holder.leases.remove(lease);
        account(holder, lease, -1);
        if (lease.entry != null) {
            queue.waiting().drop(lease.entry);
        }
        if (lease.state == State.TRANSFERRING) {
            context.transfers().remove(lease.transfer);
        }
        if (holder.returning) {
            requeueReturned(holder);
        }
    }

    /** Moves a QoS 2 message into its member's session [MQTT-4.8.2-4] [MQTT-4.8.2-5]. */
    private void transfer(LeaseHolder holder, long sequence, long orderedEpoch) {
        MessageLease lease = holder.find(sequence);
        if (lease == null || lease.state != State.LEASED) {
            return;
        }
        GroupCommand.Attachment to = holder.connection;

        QueuedMessage entry = lease.entry();
        lease.state = State.TRANSFERRING;
        lease.entry = null;
        lease.transfer = context.outbox()
                .addUnlisted(new OutboxEffect.TransferToSession(
                        queue.name().name(),
                        to.clientId(),
                        to.incarnation(),
                        entry.held().message(),
                        orderedEpoch));
        context.transfers().put(lease.transfer, new GroupContext.Transfer(this, holder, lease));
        queue.waiting().drop(entry);
    }

    /** @param declined the message if the session has declined it, or null if the session has it */
    void transferDecided(LeaseHolder holder, MessageLease lease, @Nullable Message declined) {
        lease.state = declined == null ? State.TRANSFERRED : State.RETURNED;
        if (declined != null) {
            holder.returning = true;
            lease.entry = MessageLease.entryOf(new RefCountedMessage(declined), lease.slot);
            queue.waiting().hold(lease.entry());
        }
        requeueReturned(holder);
    }

    private void recall(LeaseHolder holder, LeaseReport.Recall recall) {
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
    private void takeBack(LeaseHolder holder, long fromSequence, long[] earlier) {
        for (MessageLease lease : holder.leases) {
            if ((lease.sequence >= fromSequence || Arrays.binarySearch(earlier, lease.sequence) >= 0)
                    && lease.entry != null) {
                lease.state = State.RETURNED;
                holder.returning = true;
            }
        }
        requeueReturned(holder);
    }

    private void requeueReturned(LeaseHolder holder) {
        if ((!holder.returning && !holder.has(LeaseReport.CLOSED))
                || holder.isTransferring()
                || holder.awaitsRecall()) {
            holders.relist(holder);
            return;
        }
        holder.returning = false;
        for (Iterator<MessageLease> leases = holder.leases.descendingIterator(); leases.hasNext(); ) {
            MessageLease lease = leases.next();
            if (lease.state == State.RETURNED) {
                leases.remove();
                account(holder, lease, -1);
                queue.requeue(lease);
            }
        }
        holders.relist(holder);
        queue.touch();
        if (holder.has(LeaseReport.CLOSED)) {
            holders.changed();
            if (!locksKeys(holder)) {
                remove(holder);
            }
        }
    }

    /** Returns whether later messages must wait for those that a closed connection has left in its session. */
    private boolean locksKeys(LeaseHolder closed) {
        // An ended session returns its messages to the home queue, possibly after its client has joined again.
        boolean awaitsReturn = !closed.expectsNoReturn && !closed.has(LeaseReport.LEAVING);
        return !closed.leases.isEmpty()
                && queue.policy().strategy().isOrdered()
                && holders.all().stream()
                        .noneMatch(each -> each.has(LeaseReport.RESUMED)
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
        Predicate<LeaseHolder> ofSession =
                holder -> holder.clientId().equals(clientId) && holder.connection.incarnation() == incarnation;
        holders.all().stream().filter(ofSession).forEach(holder -> holder.expectsNoReturn = true);
        removeClosed(ofSession);
    }

    /** Removes the matching holders whose connections have closed and whose transfers are decided. */
    private void removeClosed(Predicate<LeaseHolder> over) {
        holders.all().stream()
                .filter(each -> each.has(LeaseReport.CLOSED) && !each.isTransferring() && over.test(each))
                .toList()
                .forEach(this::remove);
    }

    /** Removes a closed holder. Its leases must have no entries. */
    private void remove(LeaseHolder holder) {
        holder.leases.forEach(lease -> account(holder, lease, -1));
        holder.leases.clear();
        context.memory().add(-holder.bytes());
        holders.remove(holder);
        queue.touch();
    }

    /** Closes the matching connections, whose node is gone without a last report. */
    void closeLost(Predicate<ShardAddress> lost, long nowMillis) {
        for (LeaseHolder holder : List.copyOf(holders.all())) {
            if (holder.has(LeaseReport.CLOSED) || !lost.test(holder.connection.shard())) {
                continue;
            }
            for (MessageLease lease : List.copyOf(holder.leases)) {
                if (lease.state == State.BEGUN) { // [MQTT-4.8.2-5]
                    queue.waiting().lose(lease.entry(), DropReport.Cause.MEMBER_LOST, 0);
                    lease.entry = null;
                    complete(holder, lease);
                }
            }
            setFlags(holder, holder.flags | LeaseReport.CLOSED, nowMillis);
        }
    }

    /** Repeats the notifications that may have been lost. */
    void remind() {
        for (LeaseHolder holder : holders.all()) {
            holder.recallRequested = false;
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
    void requestRecalls(List<LeaseHolder> busy) {
        if (busy.isEmpty() || holders.idle.stream().allMatch(each -> each.isRestricted() || each.awaitsPredecessor)) {
            return;
        }
        for (LeaseHolder holder : busy) {
            if (!holder.recallRequested && !holder.leases.isEmpty()) {
                holder.recallRequested = true;
                context.grants().remind(holder, LeaseGrant.WANTED);
            }
        }
    }

    /** Ends all leases with the group. Connections still deliver what they have, and report what they return. */
    void clear() {
        for (LeaseHolder holder : List.copyOf(holders.all())) {
            for (MessageLease lease : holder.leases) {
                QueuedMessage entry = lease.entry;
                if (entry == null) {
                    context.transfers().remove(lease.transfer);
                } else if (holder.has(LeaseReport.LEAVING) && lease.state != State.RETURNED) {
                    queue.waiting().drop(entry);
                } else {
                    queue.waiting().lose(entry, DropReport.Cause.GROUP_ENDED, 0);
                }
            }
            holder.flags |= LeaseReport.CLOSED;
            holders.relist(holder);
            remove(holder);
        }
    }

    void read(QueueDecoder snapshot) {
        holders.read(snapshot);
        for (LeaseHolder holder : holders.all()) {
            context.memory().add(holder.bytes());
            for (MessageLease lease : holder.leases) {
                account(holder, lease, 1);
                if (lease.entry != null) {
                    queue.waiting().hold(lease.entry);
                } else if (lease.state == State.TRANSFERRING) {
                    context.transfers().put(lease.transfer, new GroupContext.Transfer(this, holder, lease));
                }
            }
        }
    }
}
