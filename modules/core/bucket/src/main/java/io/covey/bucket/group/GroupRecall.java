package io.covey.bucket.group;

import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.queue.QueueRecall;
import io.covey.bucket.queue.QueuedMessage;
import java.util.function.Consumer;

/**
 * Applies a recall to what the groups of a bucket have in memory. It does so in one step, as a Tick does for expired
 * messages, so that no loan has to check for a recall.
 */
public final class GroupRecall {
    private final Groups groups;
    private final RecallRule rule;
    private final boolean removes;
    private RecallCounts counts = RecallCounts.NONE;

    /** The lowest stamp of the entries that the current queue loses. */
    private long firstStamp;

    /** Creates a recall that only counts, unless it {@code removes}. */
    public GroupRecall(Groups groups, RecallRule rule, boolean removes) {
        this.groups = groups;
        this.rule = rule;
        this.removes = removes;
    }

    /**
     * Visits all queues, and returns what it has found.
     *
     * @param sentTo receives the client id of each member that may have a selected message
     */
    public RecallCounts run(Consumer<String> sentTo) {
        groups.queues().forEach(queue -> {
            visitBacklogs(queue);
            queue.loans.holders.all().forEach(holder -> visitLoans(holder, sentTo));
        });
        return counts;
    }

    private void visitBacklogs(GroupQueue queue) {
        GroupHistory history = queue.history();
        boolean mayLose = false;
        firstStamp = Long.MAX_VALUE;
        for (GroupBacklog backlog : queue.allBacklogs()) {
            QueueRecall recall = new QueueRecall(backlog, rule);
            backlog.backlog().forEachInMemory(entry -> {
                Verdict verdict = recall.judge(entry);
                count(verdict);
                if (removes && history != null && rule.removes(verdict)) {
                    noteLoss(entry, history);
                }
            });
            int removed = removes ? recall.removeFromMemory() : 0;
            backlog.reportRecalled(removed);
            mayLose |= removed > 0 || backlog.backlog().spilled() != null;
        }
        if (removes && mayLose) {
            queue.touch();
            if (history != null) {
                history.exclude(rule.selector(), firstStamp);
            }
        }
    }

    private void noteLoss(QueuedMessage entry, GroupHistory history) {
        if (Loan.isRewound(entry)) {
            history.countDropped();
        } else if (entry.order() > 0) {
            firstStamp = Math.min(firstStamp, entry.order());
        }
    }

    private void visitLoans(LoanHolder holder, Consumer<String> sentTo) {
        for (Loan loan : holder.loans) {
            QueuedMessage entry = loan.entry;
            Verdict verdict =
                    entry == null ? Verdict.UNSELECTED : rule.judge(entry.held().message(), true, 0);
            count(verdict);
            if (verdict == Verdict.SENT) {
                sentTo.accept(holder.clientId());
                loan.recalled |= removes;
                if (removes && holder.isActive()) {
                    groups.context.grants().remind(holder, LoanGrant.RECALLED);
                }
            }
        }
    }

    private void count(Verdict verdict) {
        if (verdict != Verdict.UNSELECTED) {
            counts = counts.plus(RecallCounts.of(verdict, 1));
        }
    }
}
