package io.covey.bucket.group;

import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.history.Histories;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.Map;

/**
 * What the groups of one bucket share.
 *
 * @param changed the queues that assign messages at the end of the batch
 * @param transfers the loans whose messages are in the outbox, by entry number
 */
record GroupContext(
        MemoryAccount memory,
        SpillIndex spillIndex,
        Histories histories,
        Outbox outbox,
        PendingGrants grants,
        ArrayDeque<GroupQueue> changed,
        Map<Long, Transfer> transfers) {
    /** A loan whose message is moving into a session. */
    record Transfer(QueueLoans loans, LoanHolder holder, Loan loan) {}

    /** Returns whether the outbox entry with this number is unfinished. */
    boolean isPending(long number) {
        return outbox.find(number) != null;
    }

    /** Sends an update, and returns its outbox number. A sender has one in flight for each part, and one deletion. */
    long send(GroupUpdate update) {
        return outbox.addBounded(new OutboxEffect.UpdateGroup(update));
    }

    /** Returns whether the backlog of a group without members becomes dead letters. */
    boolean keepsBacklogs() {
        return memory.hasFormat(ReplayedFormat.DEAD_LETTERS);
    }

    /** Sends a message of a group without members to its dead letters, and returns the outbox number. */
    long abandon(QueueName from, int tag, Message message) {
        return abandon(from, new GroupDeadLetter(tag, GroupDeadLetter.Cause.ABANDONED, message));
    }

    /** Sends a letter without a loan to the queue of backlogs, and returns the outbox number. */
    long abandon(QueueName from, GroupDeadLetter letter) {
        return outbox.addBounded(new OutboxEffect.StoreDeadLetter(from, letter, 0, false));
    }

    /** Reports a message that a member has rejected, and that is not kept as a dead letter. */
    void reportRejected(OutboxEffect.StoreDeadLetter declined) {
        Message message = declined.letter().message();
        memory.drops().record(DropReport.of(declined.from().name(), DropReport.Cause.MEMBER_REJECTED, 0, message));
    }
}
