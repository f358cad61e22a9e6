package io.covey.bucket.group;

import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.group.Loan.State;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.loan.GroupDeadLetter.Cause;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.loan.LoanTag;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupDeclaration.Retries;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.replay.ReplayedFormat;
import java.util.List;

/**
 * Counts the failed deliveries of one queue of a group, and requeues each message or makes it a dead letter. A
 * dead letter keeps its loan until it is stored, so the members' windows bound those in the outbox.
 */
final class FailedLoans {

    private final QueueLoans loans;
    private final GroupQueue queue;
    private final GroupContext context;

    FailedLoans(QueueLoans loans, GroupQueue queue, GroupContext context) {
        this.loans = loans;
        this.queue = queue;
        this.context = context;
    }

    /** Applies the failures of a report. Those of a last report return with the connection's other loans, in order. */
    void apply(LoanHolder holder, LoanReport report, long nowMillis) {
        List<LoanReport.Failure> failed = report.failed();
        for (int i = 0; i < failed.size(); i++) {
            count(holder, failed.get(i), nowMillis);
        }
        for (int i = failed.size() - 1; i >= 0 && !report.has(LoanReport.CLOSED); i--) {
            Loan loan = holder.find(failed.get(i).sequence());
            if (loan != null && loan.state == State.LENT) {
                queue.requeue(loan);
                loans.release(holder, loan);
            }
        }
    }

    private void count(LoanHolder holder, LoanReport.Failure failure, long nowMillis) {
        Loan loan = holder.find(failure.sequence());
        if (loan == null || (loan.state != State.LENT && loan.state != State.BEGUN)) {
            return;
        }
        int tag = failure.counts()
                ? LoanTag.failed(Loan.tagOf(loan.entry()), failure.suspect())
                : LoanTag.withSuspicion(Loan.tagOf(loan.entry()), failure.suspicion());
        // No other member may get a message that was rejected [MQTT-4.8.2-6], or sent at QoS 2 [MQTT-4.8.2-5].
        boolean repeatable = loan.state == State.LENT && failure.cause() != Cause.REJECTED;
        Retries retries = queue.retries();
        if (failure.cause() == Cause.INTERRUPTED) {
            keepInterrupted(holder, loan);
        } else if (retries != null
                && retries.hasDeadLetters()
                && (!repeatable || (failure.counts() && LoanTag.failures(tag) >= retries.deliveriesMax()))) {
            store(holder, loan, tag, failure.cause(), retries.deadLetterBytesMax(), repeatable);
        } else if (repeatable) {
            QueuedMessage before = loan.entry();
            boolean waits = retries != null
                    && retries.delayMillis() > 0
                    && (failure.counts() || failure.cause() != Cause.STOPPED);
            loan.entry = waits ? Loan.entryOf(before.held(), tag, nowMillis) : Loan.entryOf(before.held(), tag);
            queue.waiting().hold(loan.entry());
            queue.waiting().drop(before);
        } else if (failure.cause() != Cause.REJECTED && keepsInterrupted()) { // the declaration has changed
            keepInterrupted(holder, loan);
        } else if (keepsJobs()) {
            store(holder, loan, tag, Cause.DECLINED, 0, false);
        } else { // the declaration has changed since the member got the message
            String reason = failure.cause() == Cause.REJECTED
                    ? DeliveryOutcome.REJECTED
                    : DropReport.Cause.MEMBER_LOST.reason();
            QueuedMessage sent = queue.waiting().markSent(loan.entry());
            queue.waiting().recordOutcome(holder.clientId(), sent.held().message(), reason);
            queue.waiting().drop(sent);
            loans.release(holder, loan);
        }
    }

    /** Makes a dead letter of a message that a member on a failed node may have received. Returns false if it cannot. */
    boolean keepLost(LoanHolder holder, Loan loan) {
        Retries retries = queue.retries();
        if (retries != null && retries.hasDeadLetters()) {
            int tag = LoanTag.failed(Loan.tagOf(loan.entry()), false);
            store(holder, loan, tag, Cause.NODE_LOST, retries.deadLetterBytesMax(), false);
        } else if (keepsInterrupted()) {
            keepInterrupted(holder, loan);
        } else {
            return false;
        }
        return true;
    }

    private boolean keepsInterrupted() {
        return context.memory().hasFormat(ReplayedFormat.INTERRUPTED_JOBS);
    }

    private boolean keepsJobs() {
        return context.memory().hasFormat(FormatVersion.KEPT_JOBS);
    }

    private void keepInterrupted(LoanHolder holder, Loan loan) {
        store(holder, loan, Loan.tagOf(loan.entry()), Cause.INTERRUPTED, 0, false);
    }

    private void store(LoanHolder holder, Loan loan, int tag, Cause cause, long bytesMax, boolean repeatable) {
        QueuedMessage entry = loan.entry();
        String member = context.memory().hasFormat(ReplayedFormat.DEAD_LETTER_OWNERS) ? holder.clientId() : "";
        GroupDeadLetter letter =
                new GroupDeadLetter(tag, cause, member, entry.held().message());
        loan.state = State.TRANSFERRING;
        loan.entry = null;
        loan.transfer = context.outbox()
                .addBounded(new OutboxEffect.StoreDeadLetter(queue.name(), letter, bytesMax, repeatable));
        context.transfers().put(loan.transfer, new GroupContext.Transfer(loans, holder, loan));
        queue.waiting().drop(entry);
    }

    /**
     * Handles a full dead-letter queue. The message goes to the end of the group's queue, where it delays no other, or
     * to the queue of backlogs if no other member may get it.
     */
    void declined(LoanHolder holder, Loan loan, OutboxEffect.StoreDeadLetter effect) {
        GroupDeadLetter letter = effect.letter();
        QueuedMessage entry = Loan.entryOf(new RefCountedMessage(letter.message()), letter.tag());
        queue.waiting().hold(entry);
        if (loan.recalled) {
            queue.dropRecalled(entry);
        } else if (effect.repeatable()) {
            queue.waiting().putLast(queue.waiting().markSent(entry));
        } else if (!effect.isOfBacklog() && keepsJobs()) {
            loan.entry = entry;
            store(
                    holder,
                    loan,
                    letter.tag(),
                    letter.cause().isRejection() ? Cause.DECLINED : Cause.INTERRUPTED,
                    0,
                    false);
            return;
        } else if (letter.cause() == Cause.DECLINED) {
            queue.waiting().recordOutcome(holder.clientId(), letter.message(), DeliveryOutcome.REJECTED);
            queue.waiting().drop(queue.waiting().markSent(entry));
            context.reportRejected(effect);
        } else {
            DropReport.Cause cause =
                    effect.isOfBacklog() ? DropReport.Cause.MEMBER_LOST : DropReport.Cause.DEAD_LETTERS_FULL;
            queue.waiting().lose(queue.waiting().markSent(entry), cause, effect.bytesMax());
        }
        loans.release(holder, loan);
    }
}
