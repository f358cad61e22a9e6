package io.covey.bucket.broadcast;

import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/** Cuts the {@link LogMatches} of a recall out of the ranges of one session. It is a temporary view. */
public final class BroadcastRecall {
    private final BroadcastReader reader;
    private final Function<BroadcastLog, LogMatches> matches;

    /** The part of a match that is in one range. */
    private record Overlap(Span span, int index, Verdict verdict, Bookmark from, Bookmark to) {
        long messages() {
            return to.position - from.position;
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

    /** Passes the verdict and the size of each series of selected messages to the caller. */
    public void judge(ObjLongConsumer<Verdict> verdicts) {
        overlaps().forEach(overlap -> verdicts.accept(overlap.verdict, overlap.messages()));
    }

    /** Removes the recalled messages, and returns how many must stay because the memory has no space for a span. */
    public long remove() {
        long skipped = 0;
        for (Overlap overlap : overlaps()) {
            if (overlap.verdict != Verdict.RECALLED) {
                continue;
            }
            Span span = overlap.span;
            if (span.from(overlap.index).position < overlap.from.position) {
                if (reader.audiences().memoryAccount().checkSessionQuota(Span.CLOSED_BYTES) != null) {
                    skipped += overlap.messages();
                    continue;
                }
                span.splitOff(overlap.index, overlap.from);
            }
            span.drop(overlap.index, overlap.to, DeliveryOutcome.CANCELLED);
        }
        reader.reportDrops();
        return skipped;
    }
}
