package io.covey.bucket.rewind;

import io.covey.bucket.model.GroupSize;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The size of the history of one or several queues of a group, and the progress of their last rewind.
 *
 * @param requeued how many messages that rewind has taken from the history so far
 * @param unsent how many of them wait for a member
 * @param skipped how many of them were not sent, because no member accepted them
 * @param running whether the rewind has yet to take more
 */
public record HistoryStatus(GroupSize size, Rewind rewind, long requeued, long unsent, long skipped, boolean running) {
    public static final HistoryStatus NONE = new HistoryStatus(GroupSize.EMPTY, Rewind.NONE, 0, 0, 0, false);

    /** Adds a part to the status of its home. A part that has not reported the home's rewind has yet to run it. */
    public HistoryStatus plus(HistoryStatus part) {
        boolean isCurrent = part.rewind.id() >= rewind.id();
        boolean isSame = part.rewind.id() == rewind.id();
        return new HistoryStatus(
                size.plus(part.size),
                rewind,
                requeued + (isSame ? part.requeued : 0),
                unsent + part.unsent,
                skipped + (isSame ? part.skipped : 0),
                running || (!rewind.isCancellation() && (!isCurrent || part.running)));
    }

    /** Returns about how many messages of the rewind members have got. */
    public long sent() {
        return Math.max(0, requeued - unsent - skipped);
    }

    /** Returns whether members have yet to get messages of the rewind. */
    public boolean isUnfinished() {
        return running || (unsent > 0 && !rewind.isCancellation());
    }

    public void write(ByteWriter out) {
        size.write(out);
        rewind.write(out);
        out.varLong(requeued).varLong(unsent).varLong(skipped).bool(running);
    }

    public static HistoryStatus read(ByteReader in) {
        return new HistoryStatus(
                GroupSize.read(in), Rewind.read(in), in.varLong(), in.varLong(), in.varLong(), in.bool());
    }
}
