package io.covey.bucket.broadcast;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/** Applies the {@link LogMatches} of a recall to the ranges of one session. It is a temporary view. */
public final class BroadcastRecall {
    /** The most spans that one recall adds to a session. Replay depends on the value. */
    private static final int SPLITS_MAX = 2;

    private final BroadcastReader reader;
    private final Function<BroadcastLog, LogMatches> matches;

    /** The part of a match that is in one range. */
    private record Overlap(Span span, int index, Verdict verdict, Bookmark from, Bookmark to) {
        long messages() {
            return to.position - from.position;
        }

        boolean needsSplit() {
            return span.from(index).position < from.position;
        }
    }

    /** @param matches returns the complete matches of each of {@link #logsOf} */
    public BroadcastRecall(BroadcastReader reader, Function<BroadcastLog, LogMatches> matches) {
        this.reader = reader;
        this.matches = matches;
    }

    /** Returns the log of each range with messages. */
    public static List<BroadcastLog> logsOf(BroadcastReader reader) {
        return reader.ranges().stream().map(BroadcastReader.Range::log).toList();
    }

    /** Returns the overlaps of each range, oldest first. */
    private List<Overlap> overlaps() {
        List<Overlap> overlaps = new ArrayList<>();
        for (BroadcastReader.Range range : reader.ranges()) {
            Bookmark from = range.from();
            Bookmark to = range.to();
            for (LogMatches.Match match : matches.apply(range.log()).within(from.position, to.position)) {
                overlaps.add(new Overlap(
                        range.span(),
                        range.index(),
                        match.verdict(),
                        match.from().position > from.position ? match.from() : from.copy(),
                        match.to().position < to.position ? match.to() : to.copy()));
            }
        }
        return overlaps;
    }

    /** Counts the selected messages. */
    public RecallCounts count() {
        return reader.ranges().stream().map(this::count).reduce(RecallCounts.NONE, RecallCounts::plus);
    }

    private RecallCounts count(BroadcastReader.Range range) {
        return matches.apply(range.log()).count(range.from().position, range.to().position);
    }

    /**
     * Cuts the recalled messages out as far as that takes little memory, and leaves the rule in the logs of the others.
     * Returns how many it has cut out.
     */
    public long remove(MaintenanceCommand.Recall command, RecallRule rule) {
        int before = reader.size();
        List<Overlap> recalled = overlaps().stream()
                .filter(overlap -> overlap.verdict == Verdict.RECALLED)
                .toList();
        boolean areFew = recalled.stream().filter(Overlap::needsSplit).count() <= SPLITS_MAX;
        for (Overlap overlap : recalled) {
            if (!overlap.needsSplit()
                    || (areFew
                            && !matches.apply(overlap.span.log(overlap.index)).isScattered())) {
                tryCut(overlap);
            }
        }
        for (BroadcastReader.Range range : reader.ranges()) {
            if (count(range).queued() > 0) {
                range.log().addRecall(command, rule);
            }
        }
        reader.reportDrops();
        return (long) before - reader.size();
    }

    /** Returns false if the memory has no space for another span. */
    private boolean tryCut(Overlap overlap) {
        if (overlap.needsSplit()) {
            if (reader.audiences().memoryAccount().checkSessionQuota(Span.CLOSED_BYTES) != null) {
                return false;
            }
            overlap.span.splitOff(overlap.index, overlap.from);
        }
        overlap.span.drop(overlap.index, overlap.to, DeliveryOutcome.CANCELLED);
        return true;
    }

    /** Passes the verdict and the size of each series of selected messages to the caller, for {@code RecallScope.SWEPT}. */
    public void judgeSeries(ObjLongConsumer<Verdict> verdicts) {
        overlaps().forEach(overlap -> verdicts.accept(overlap.verdict, overlap.messages()));
    }

    /** Cuts out every series for {@code RecallScope.SWEPT}, and returns how many messages stay for lack of memory. */
    public long cutAll() {
        long skipped = 0;
        for (Overlap overlap : overlaps()) {
            skipped += overlap.verdict != Verdict.RECALLED || tryCut(overlap) ? 0 : overlap.messages();
        }
        reader.reportDrops();
        return skipped;
    }
}
