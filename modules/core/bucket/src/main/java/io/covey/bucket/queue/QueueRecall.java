package io.covey.bucket.queue;

import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Applies a recall to the own entries of a queue. It is a temporary view without state of its own. */
public final class QueueRecall {
    private final RecallableQueue queue;
    private final RecallRule rule;

    public QueueRecall(RecallableQueue queue, RecallRule rule) {
        this.queue = queue;
        this.rule = rule;
    }

    /** Returns the verdict for a waiting entry. A Shared Subscription message in a session belongs to its group, and stays. */
    public Verdict judge(QueuedMessage waiting) {
        return waiting.share() == null ? waiting.verdictOf(rule) : Verdict.UNSELECTED;
    }

    /** Passes the verdict for each entry that waits in memory to the caller. */
    public void judgeWaiting(Consumer<Verdict> verdicts) {
        queue.backlog().forEachInMemory(entry -> verdicts.accept(judge(entry)));
    }

    /**
     * Passes the verdict for each dispatched entry of a session to the caller.
     *
     * @param withShared whether to include the messages of Shared Subscriptions
     */
    public static void judgeDispatched(
            DeliveryQueue session, RecallRule rule, boolean withShared, Consumer<Verdict> verdicts) {
        session.dispatched().forEachMessage((entry, _) -> {
            if (withShared || entry.share() == null) {
                verdicts.accept(rule.judge(entry.held().message(), true, 0));
            }
        });
    }

    /** Returns the number of a session's selected entries in memory, plus all entries on disk. */
    public static long countPossibleMatches(DeliveryQueue session, RecallRule rule) {
        long[] possible = {session.messages()};
        Consumer<Verdict> count = verdict -> possible[0] -= verdict == Verdict.UNSELECTED ? 1 : 0;
        judgeDispatched(session, rule, false, count);
        new QueueRecall(session, rule).judgeWaiting(count);
        return possible[0];
    }

    /**
     * Marks the selected entries that a session has dispatched, or removes them if the rule says so, and returns their
     * sequences. An entry with a PUBREC only awaits its PUBREL, and stays.
     */
    public static List<Long> withdrawDispatched(DeliveryQueue session, RecallRule rule) {
        List<Long> sequences = new ArrayList<>();
        session.dispatched().forEachMessage((entry, sequence) -> {
            if (!entry.received()
                    && rule.selector().matches(entry.held().message())
                    && !rule.isNewer(entry.held().message())) {
                entry.markRecalled();
                sequences.add(sequence);
            }
        });
        if (rule.withSent()) {
            for (long sequence : sequences) {
                QueuedMessage entry =
                        Objects.requireNonNull(session.dispatched().find(sequence));
                session.dispatched().withdraw(sequence);
                session.outcomes().record(entry, DeliveryOutcome.CANCELLED, true);
                session.discard(entry);
            }
            session.reportRecalled(sequences.size());
        }
        return sequences;
    }

    /** Removes the recalled entries that wait in memory, and returns their count. */
    public int removeFromMemory() {
        return queue.backlog().removeIf(entry -> rule.removes(judge(entry)), entry -> {
            queue.recordRecalled(entry);
            queue.discard(entry);
        });
    }

    /** Removes an entry that was read from disk, and has not entered the backlog. */
    public static void removeLoaded(RecallableQueue queue, QueuedMessage entry) {
        queue.recordRecalled(entry);
        queue.removedFromDisk(1, entry.queueBytes());
    }

    /**
     * Cuts the recalled pieces out of a run, and returns the number of their messages. If they are scattered, the
     * surveyed part of the run gets the rule instead, and its loads drop them.
     *
     * @param index the run that starts with the first piece
     * @param continues whether another survey follows, which must start at the front of a run too
     */
    public long removeFromRun(int index, RunSurvey survey, boolean continues) {
        SpilledQueue spilled = Objects.requireNonNull(queue.backlog().spilled());
        if (survey.isScattered() && rule.removed(survey.counts()) > 0) {
            spilled.split(index, survey.pieces().getFirst());
            spilled.addRecall(index, rule);
            return 0;
        }
        int at = index;
        long removed = 0;
        RunSurvey.Piece kept = null;
        for (RunSurvey.Piece piece : survey.pieces()) {
            if (!rule.removes(piece.verdict())) {
                kept = kept == null ? piece : kept.plus(piece);
                continue;
            }
            if (kept != null) {
                spilled.split(at++, kept);
                kept = null;
            }
            spilled.split(at, piece);
            queue.removedFromDisk(
                    piece.messages(), spilled.runs().get(at).size().queueBytes());
            spilled.removeRun(at, DeliveryOutcome.CANCELLED);
            removed += piece.messages();
        }
        if (kept != null && continues) {
            spilled.split(at, kept);
        }
        if (spilled.runs().isEmpty()) {
            queue.backlog().closeSpilled(queue::discard);
        }
        return removed;
    }
}
