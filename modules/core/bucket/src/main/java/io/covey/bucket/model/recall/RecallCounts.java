package io.covey.bucket.model.recall;

import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * What a recall has found. A message counts once for each session that has it.
 *
 * @param queued the messages that it has removed from queues, or would remove
 * @param delayed the delayed messages that it has cancelled, or would cancel
 * @param sent the messages that were sent and are not acknowledged yet
 * @param newer the messages that were published after {@link RecallSelector#untilMillis}
 * @param delayedKept the delayed messages that stay, because only some sessions are selected
 * @param skipped the messages that stay because they are between two buckets or deferred, or because the memory
 *     is full
 */
public record RecallCounts(long queued, long delayed, long sent, long newer, long delayedKept, long skipped) {
    public static final RecallCounts NONE = new RecallCounts(0, 0, 0, 0, 0, 0);

    /** Returns the counts of queued messages with one verdict. */
    public static RecallCounts of(Verdict verdict, long messages) {
        return switch (verdict) {
            case UNSELECTED -> NONE;
            case RECALLED -> new RecallCounts(messages, 0, 0, 0, 0, 0);
            case SENT -> new RecallCounts(0, 0, messages, 0, 0, 0);
            case NEWER -> new RecallCounts(0, 0, 0, messages, 0, 0);
        };
    }

    public static RecallCounts ofDelayed(long cancelled, long kept) {
        return new RecallCounts(0, cancelled, 0, 0, kept, 0);
    }

    public static RecallCounts ofSkipped(long messages) {
        return new RecallCounts(0, 0, 0, 0, 0, messages);
    }

    public RecallCounts plus(RecallCounts other) {
        return new RecallCounts(
                queued + other.queued,
                delayed + other.delayed,
                sent + other.sent,
                newer + other.newer,
                delayedKept + other.delayedKept,
                skipped + other.skipped);
    }

    public ByteWriter write(ByteWriter out) {
        return out.varLong(queued)
                .varLong(delayed)
                .varLong(sent)
                .varLong(newer)
                .varLong(delayedKept)
                .varLong(skipped);
    }

    public static RecallCounts read(ByteReader in) {
        return new RecallCounts(in.varLong(), in.varLong(), in.varLong(), in.varLong(), in.varLong(), in.varLong());
    }
}
