package io.covey.bucket.queue;

import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Applies a recall to the own entries of a {@link DeliveryQueue}. It is a temporary view without state of its own. */
public final class QueueRecall {
    private final DeliveryQueue queue;
    private final RecallSelector selector;

    public QueueRecall(DeliveryQueue queue, RecallSelector selector) {
        this.queue = queue;
        this.selector = selector;
    }

    /** Returns the verdict for a waiting entry. A Shared Subscription message belongs to its group, and stays. */
    public Verdict judge(QueuedMessage waiting) {
        return waiting.share() == null
                ? selector.judge(waiting.held().message(), waiting.parkedPacketId() != 0)
                : Verdict.UNSELECTED;
    }

    /** Passes the verdict for each entry in memory to the caller. */
    public void judgeInMemory(Consumer<Verdict> verdicts) {
        queue.dispatched().forEachMessage((entry, sequence) -> {
            if (entry.share() == null) {
                verdicts.accept(selector.judge(entry.held().message(), true));
            }
        });
        queue.backlog().forEachInMemory(entry -> verdicts.accept(judge(entry)));
    }

    /** Returns the number of selected entries in memory, plus all entries on disk. */
    public long countPossibleMatches() {
        long[] possible = {queue.messages()};
        judgeInMemory(verdict -> possible[0] -= verdict == Verdict.UNSELECTED ? 1 : 0);
        return possible[0];
    }

    /** Removes the recalled entries that wait in memory. */
    public void removeFromMemory() {
        queue.backlog().removeIf(entry -> judge(entry) == Verdict.RECALLED, entry -> {
            queue.outcomes().record(entry, DeliveryOutcome.CANCELLED, false);
            queue.discard(entry);
        });
    }

    /** Removes an entry that was read from disk, and has not entered the backlog. */
    public void removeLoaded(QueuedMessage entry) {
        queue.outcomes().record(entry, DeliveryOutcome.CANCELLED, false);
        queue.removedFromDisk(1, entry.queueBytes());
    }

    /**
     * Cuts the recalled pieces out of a run, and returns the number of their messages.
     *
     * @param index the run that starts with the first piece
     * @param continues whether another survey follows, which must start at the front of a run too
     */
    public long removeFromRun(int index, List<RunSurvey.Piece> pieces, boolean continues) {
        SpilledQueue spilled = Objects.requireNonNull(queue.backlog().spilled());
        int at = index;
        long removed = 0;
        RunSurvey.Piece kept = null;
        for (RunSurvey.Piece piece : pieces) {
            if (piece.verdict() != Verdict.RECALLED) {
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
