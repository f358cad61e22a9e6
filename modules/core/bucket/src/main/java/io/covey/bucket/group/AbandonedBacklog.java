package io.covey.bucket.group;

import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.loan.GroupDeadLetter.Cause;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.Message;
import java.util.List;

/**
 * Moves the messages of a queue whose group has no member left to the dead letters, one step at a time. MQTT deletes them
 * with the group [MQTT 5.0, 4.8.2], but their publishers have been acknowledged. Connections that are leaving may still
 * complete their loans, or return them.
 */
final class AbandonedBacklog {
    private static final int STEP_MESSAGES_MAX = 1_024;
    private static final long STEP_BYTES_MAX = 1 << 20;

    private final GroupQueue queue;
    private final GroupContext context;

    /** The outbox number of the last letter, or 0. */
    long lastLetter;

    AbandonedBacklog(GroupQueue queue, GroupContext context, long lastLetter) {
        this.queue = queue;
        this.context = context;
        this.lastLetter = lastLetter;
    }

    /** Takes the next step if the previous one is stored. */
    void advance(long nowMillis) {
        if (!context.isPending(lastLetter) && !queue.waiting().awaitsReceipts()) {
            step(nowMillis);
        }
    }

    /** Stops waiting for the connections that are leaving, so that their messages neither delay nor reach a new member. */
    void endLoans() {
        for (LoanHolder holder : queue.loans.holders.all()) {
            for (Loan loan : holder.loans) {
                if (loan.entry != null) {
                    QueuedMessage sent = queue.waiting().markSent(loan.entry);
                    boolean bound = loan.state == Loan.State.BEGUN; // [MQTT-4.8.2-5]
                    context.abandon(
                            queue.name(),
                            new GroupDeadLetter(
                                    Loan.tagOf(sent),
                                    bound ? Cause.INTERRUPTED : Cause.ABANDONED,
                                    bound ? holder.clientId() : "",
                                    sent.held().message()));
                    queue.waiting().drop(sent);
                    loan.entry = null;
                }
            }
        }
        queue.loans.clear();
    }

    void step(long nowMillis) {
        int messages = context.outbox().admitsShared() ? STEP_MESSAGES_MAX : 0;
        long bytes = STEP_BYTES_MAX;
        List<GroupBacklog> backlogs = queue.backlogs();
        for (int i = backlogs.size() - 1; i >= 0; i--) { // those that were set aside are older
            GroupBacklog from = backlogs.get(i);
            for (; messages > 0 && bytes > 0 && from.backlog().first() != null; messages--) {
                QueuedMessage entry = from.takeFirst();
                Message message = entry.held().message();
                bytes -= entry.queueBytes();
                if (from.isExpired(entry, nowMillis)) { // [MQTT-3.3.2-5]
                    from.reportExpired(message);
                } else {
                    lastLetter = context.abandon(queue.name(), Loan.tagOf(entry), message);
                }
                from.drop(entry);
            }
            from.backlog().requestRead();
        }
    }
}
