package io.covey.bucket.rewind;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.topic.TopicFilters;

/**
 * Selects messages of a group's history by the cluster time at which the group received them, and by topic.
 *
 * @param untilMillis inclusive, or {@link #OPEN_END}
 * @param filter a Topic Filter in the scoped form, or the empty string for all topics
 */
public record HistoryRange(long fromMillis, long untilMillis, String filter) {
    /** Later than any cluster time, and small enough for a stamp. */
    public static final long OPEN_END = 1L << 50;

    /** Selects nothing. A rewind of it cancels the running one. */
    public static final HistoryRange EMPTY = new HistoryRange(1, 0, "");

    public HistoryRange {
        if (!filter.isEmpty() && !TopicFilters.isValidFilter(filter)) {
            throw new IllegalArgumentException("not a Topic Filter: " + filter);
        }
        fromMillis = Math.clamp(fromMillis, 0, OPEN_END);
        untilMillis = Math.clamp(untilMillis, 0, OPEN_END);
    }

    public void write(ByteWriter out) {
        out.varLong(fromMillis).varLong(untilMillis).string(filter);
    }

    public static HistoryRange read(ByteReader in) {
        return new HistoryRange(in.varLong(), in.varLong(), in.string());
    }
}
