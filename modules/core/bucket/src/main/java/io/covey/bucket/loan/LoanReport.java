package io.covey.bucket.loan;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a connection has done with the messages that one queue has lent to it. Every report restates the window and
 * the state flags, so none of them depends on an earlier report.
 *
 * @param feed see {@link LoanGrant#feed}
 * @param window how many messages of this queue the connection may hold
 * @param received the first sequence that has not arrived
 * @param completed the messages that the client has acknowledged, or that must not go to another member
 * @param begun the messages that are about to be sent at QoS 0, or to a transient session at QoS 2
 * @param transferred the messages to move into a persistent session for QoS 2, in order
 * @param overdue the messages that have been unacknowledged for so long that they no longer lock their keys
 * @param recall the messages that the connection returns, or null
 * @param failed the sent messages that the client has not completed, ascending. Only for a group that limits its retries
 * @param unacknowledged the tracked ones among the completed messages that the client has not acknowledged
 */
public record LoanReport(
        long feed,
        int window,
        int flags,
        long received,
        long[] completed,
        long[] begun,
        long[] transferred,
        long[] overdue,
        @Nullable Recall recall,
        List<Failure> failed,
        List<Unacknowledged> unacknowledged) {
    /** State: messages wait for the client, so other members are preferred. */
    public static final int BUSY = 1;

    /** State: the client has acknowledged nothing for the stall timeout, so its keys move to other members. */
    public static final int OVERDUE = 2;

    /** State: the client has completed the messages that its session had from earlier connections. */
    public static final int RESUMED = 4;

    /** State: the connection knows that the group is spread. */
    public static final int SPREAD = 8;

    /** State: the client has unsubscribed, and only completes what it has. */
    public static final int LEAVING = 16;

    /** State: this is the last report. All messages that are not completed or transferred return to the queue. */
    public static final int CLOSED = 32;

    /** Request: send the messages from {@link #received} on again. */
    public static final int FETCH = 64;

    /** State: the client has no message at all, so this queue lends it one whatever the delivery budget. */
    public static final int STARVED = 128;

    /** State: the subscription has QoS 0, so a declared group lends it nothing. Requires {@code FormatVersion.KEPT_JOBS}. */
    public static final int AT_MOST_ONCE = 2048;

    /** Announces {@link #overdue} in the encoding. */
    private static final int WITH_OVERDUE = 256;

    /** Announces {@link #failed} in the encoding. */
    private static final int WITH_FAILED = 512;
    /** Announces {@link #unacknowledged} in the encoding. */
    private static final int WITH_UNACKNOWLEDGED = 1024;

    /** The most topics that a queue records as denied for one connection. The connection then starts a new list. */
    public static final int DENIED_TOPICS_MAX = 4_096;

    private static final long[] NONE = {};

    /**
     * Returns unsent messages together with the loans in transit, so that none overtakes another.
     *
     * @param fromSequence every loan from this one on returns
     * @param unsent the earlier loans that return, ascending
     * @param messages how many of all these have arrived, to report their loss if the group has ended
     * @param clearDenied whether the topics of earlier recalls may be lent to the connection again
     * @param denied topics that the client may not read
     * @param packetBytesMax the largest {@link Message#packetBytesMax} that may fit the client's Maximum Packet Size
     */
    public record Recall(
            long fromSequence,
            long[] unsent,
            int messages,
            boolean clearDenied,
            List<String> denied,
            long packetBytesMax) {}

    /** A delivery that has ended without success.
     *
     * @param suspect see {@link LoanTag#isSuspect}
     * @param suspicion the message's new {@link LoanTag#suspicion}, or {@link #COUNTED}
     */
    public record Failure(long sequence, GroupDeadLetter.Cause cause, boolean suspect, int suspicion) {
        /** The delivery counts towards the group's limit. */
        public static final int COUNTED = -1;

        /** Lower values of the last byte encode {@link #suspect}. */
        private static final int FIRST_SUSPICION = 2;

        /** Creates a failure that counts. */
        public Failure(long sequence, GroupDeadLetter.Cause cause, boolean suspect) {
            this(sequence, cause, suspect, COUNTED);
        }

        public boolean counts() {
            return suspicion == COUNTED;
        }

        private static void write(ByteWriter out, Failure failure) {
            out.varLong(failure.sequence).u8(failure.cause.ordinal());
            if (failure.counts()) {
                out.bool(failure.suspect);
            } else {
                out.u8(FIRST_SUSPICION + failure.suspicion);
            }
        }

        private static Failure read(ByteReader in) {
            long sequence = in.varLong();
            GroupDeadLetter.Cause cause = GroupDeadLetter.Cause.read(in);
            int last = in.u8();
            return new Failure(sequence, cause, last == 1, Math.max(COUNTED, last - FIRST_SUSPICION));
        }
    }

    /** A completed message, with the reason of its {@code DeliveryOutcome}. */
    public record Unacknowledged(long sequence, String reason) {}

    /** Creates a report without failed deliveries. */
    public LoanReport(
            long feed,
            int window,
            int flags,
            long received,
            long[] completed,
            long[] begun,
            long[] transferred,
            long[] overdue,
            @Nullable Recall recall) {
        this(feed, window, flags, received, completed, begun, transferred, overdue, recall, List.of(), List.of());
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns whether the report only completes messages and restates the window. */
    public boolean onlyCompletes() {
        return !awaitsOutcome() && overdue.length == 0 && failed.isEmpty() && unacknowledged.isEmpty();
    }

    /** Returns whether the connection's next report depends on the response to this one. */
    public boolean awaitsOutcome() {
        return boundCount() > 0 || recall != null || has(CLOSED);
    }

    /** Returns how many messages the report binds to the member. */
    public int boundCount() {
        return begun.length + transferred.length;
    }

    public static void write(ByteWriter out, LoanReport report) {
        int flags = report.flags
                | (report.overdue.length > 0 ? WITH_OVERDUE : 0)
                | (report.failed.isEmpty() ? 0 : WITH_FAILED)
                | (report.unacknowledged.isEmpty() ? 0 : WITH_UNACKNOWLEDGED);
        out.varLong(report.feed).varInt(report.window).varInt(flags).varLong(report.received);
        ListCodec.writeLongs(report.completed, out);
        ListCodec.writeLongs(report.begun, out);
        ListCodec.writeLongs(report.transferred, out);
        if (report.overdue.length > 0) {
            ListCodec.writeLongs(report.overdue, out);
        }
        Recall recall = report.recall;
        out.bool(recall != null);
        if (recall != null) {
            ListCodec.writeLongs(recall.unsent, out.varLong(recall.fromSequence));
            out.varInt(recall.messages).bool(recall.clearDenied);
            ListCodec.write(recall.denied, ByteWriter::string, out);
            out.varLong(recall.packetBytesMax);
        }
        if (!report.failed.isEmpty()) {
            ListCodec.write(report.failed, Failure::write, out);
        }
        if (!report.unacknowledged.isEmpty()) {
            ListCodec.write(
                    report.unacknowledged,
                    (to, each) -> to.varLong(each.sequence).string(each.reason),
                    out);
        }
    }

    public static LoanReport read(ByteReader in) {
        long feed = in.varLong();
        int window = in.varInt();
        int flags = in.varInt();
        return new LoanReport(
                feed,
                window,
                flags & ~(WITH_OVERDUE | WITH_FAILED | WITH_UNACKNOWLEDGED),
                in.varLong(),
                ListCodec.readLongs(in),
                ListCodec.readLongs(in),
                ListCodec.readLongs(in),
                (flags & WITH_OVERDUE) == 0 ? NONE : ListCodec.readLongs(in),
                in.bool() ? readRecall(in) : null,
                (flags & WITH_FAILED) == 0 ? List.of() : ListCodec.read(in, Failure::read),
                (flags & WITH_UNACKNOWLEDGED) == 0
                        ? List.of()
                        : ListCodec.read(in, from -> new Unacknowledged(from.varLong(), from.string())));
    }

    private static Recall readRecall(ByteReader in) {
        return new Recall(
                in.varLong(),
                ListCodec.readLongs(in),
                in.varInt(),
                in.bool(),
                ListCodec.read(in, ByteReader::string),
                in.varLong());
    }
}
