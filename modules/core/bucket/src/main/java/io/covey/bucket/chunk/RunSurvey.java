package io.covey.bucket.chunk;

import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.model.recall.VerdictMap;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says where the messages that a recall selects are in a run. It has no payloads, so that a recall neither replicates
 * nor rewrites the messages that stay.
 *
 * @param recall the id of the recall
 * @param pieces consecutive messages, from {@link QueuePart#from} on
 * @param detail null before {@code FormatVersion.RECALL_RULES}
 */
public record RunSurvey(
        long recall, List<Piece> pieces, @Nullable Detail detail) implements QueuePart.Finding {
    /** The most pieces of any survey. */
    public static final int PIECES_MAX = 128;

    /** A survey ends at this size, so that the loads for the partition's consumers do not wait for long. */
    public static final long BYTES_MAX = 4 << 20;

    /**
     * Asks a {@link QueueRead} for a survey instead of messages.
     *
     * @param earlier the rules of earlier recalls, whose messages are still in the run and must not count again
     * @param variant returns in the {@link Detail}, and identifies {@code earlier}
     * @param piecesMax the number of pieces above which the survey is scattered, or 0 for a survey without detail
     */
    public record Request(long recall, RecallRule rule, List<RecallRule> earlier, long variant, int piecesMax)
            implements QueueRead.Search {
        /** Judges an entry, unless an earlier recall has removed it. */
        public Verdict judge(Message message, boolean sent, long order) {
            Verdict verdict = rule.judge(message, sent, order);
            return verdict != Verdict.UNSELECTED
                            && earlier.stream().anyMatch(each -> each.removes(message, sent, order))
                    ? Verdict.UNSELECTED
                    : verdict;
        }
    }

    /**
     * The verdict of each message of a survey.
     *
     * @param scattered whether the verdicts change too often for pieces. One unselected piece then covers all messages
     */
    public record Detail(long variant, boolean scattered, VerdictMap verdicts) {}

    /**
     * Consecutive messages with the same verdict.
     *
     * @param tenants empty unless the run counts its messages by tenant
     * @param order the {@link SpilledEntry#order} of the first message
     * @param publishedAtMillis the publish time of the first message
     * @param chunkEnd the end of the chunk with the last message
     * @param next the message that follows the piece
     */
    public record Piece(
            Verdict verdict,
            long messages,
            RunSize size,
            TenantSizes tenants,
            long order,
            long publishedAtMillis,
            long chunkEnd,
            RunFront next) {
        /** Returns this piece together with the one that follows it. */
        public Piece plus(Piece later) {
            TenantSizes both = new TenantSizes();
            both.addAll(tenants, 1);
            both.addAll(later.tenants, 1);
            return new Piece(
                    verdict,
                    messages + later.messages,
                    size.plus(later.size),
                    both,
                    order,
                    publishedAtMillis,
                    later.chunkEnd,
                    later.next);
        }

        private Piece unselected() {
            return new Piece(Verdict.UNSELECTED, messages, size, tenants, order, publishedAtMillis, chunkEnd, next);
        }

        private static void write(ByteWriter out, Piece piece) {
            piece.size.write(out.u8(piece.verdict.ordinal()).varLong(piece.messages));
            piece.tenants.write(out);
            piece.next.write(
                    out.varLong(piece.order).varLong(piece.publishedAtMillis).varLong(piece.chunkEnd));
        }

        private static Piece read(ByteReader in) {
            return new Piece(
                    Verdict.values()[in.u8()],
                    in.varLong(),
                    RunSize.read(in),
                    TenantSizes.read(in),
                    in.varLong(),
                    in.varLong(),
                    in.varLong(),
                    RunFront.read(in));
        }
    }

    /** Returns the totals of the verdicts. */
    public RecallCounts counts() {
        return detail != null
                ? detail.verdicts.count(0, (int) messages())
                : pieces.stream()
                        .map(piece -> RecallCounts.of(piece.verdict, piece.messages))
                        .reduce(RecallCounts.NONE, RecallCounts::plus);
    }

    /** Returns whether the pieces do not show the selected messages. */
    public boolean isScattered() {
        return detail != null && detail.scattered;
    }

    public long messages() {
        return pieces.stream().mapToLong(Piece::messages).sum();
    }

    /** Surveys the front of a range. Returns null if its first message is unavailable. */
    static @Nullable RunSurvey of(Request request, RunCursor cursor, boolean byTenant) {
        List<Piece> pieces = new ArrayList<>();
        VerdictMap verdicts = new VerdictMap();
        boolean detailed = request.piecesMax > 0;
        boolean scattered = false;
        long bytes = 0;
        SpilledEntry entry = cursor.next();
        for (int index = 0; entry != null && bytes < BYTES_MAX && (detailed || pieces.size() < PIECES_MAX); index++) {
            Message message = entry.message();
            Verdict judged = request.judge(message, entry.parkedPacketId() != 0, entry.order());
            verdicts.set(index, judged);
            Verdict verdict = scattered ? Verdict.UNSELECTED : judged;
            RunSize size = RunSize.ZERO.plus(message, entry.queueBytes(), cursor.diskBytes());
            TenantSizes tenants = new TenantSizes();
            tenants.add(byTenant ? Namespace.tenantOf(message.topic()) : "", 1, size.queueBytes());
            long order = entry.order();
            long chunkEnd = cursor.chunkEnd();
            entry = cursor.next();
            RunFront next = entry == null
                    ? RunFront.unknown(message.publishedAtMillis())
                    : RunFront.of(entry.message(), entry.queueBytes(), entry.parkedPacketId() != 0);
            Piece piece = new Piece(verdict, 1, size, tenants, order, message.publishedAtMillis(), chunkEnd, next);
            pieces.add(
                    !pieces.isEmpty() && pieces.getLast().verdict == verdict
                            ? pieces.removeLast().plus(piece)
                            : piece);
            bytes += size.queueBytes();
            if (detailed && pieces.size() > request.piecesMax) {
                scattered = true;
                Piece all = pieces.stream().reduce(Piece::plus).orElseThrow();
                pieces.clear();
                pieces.add(all.unselected());
            }
        }
        Detail detail = detailed ? new Detail(request.variant, scattered, verdicts) : null;
        return pieces.isEmpty() ? null : new RunSurvey(request.recall, pieces, detail);
    }

    @Override
    public void write(ByteWriter out) {
        ListCodec.write(pieces, Piece::write, out.i64(recall));
        if (detail != null) {
            detail.verdicts.write(out.i64(detail.variant).bool(detail.scattered));
        }
    }

    static RunSurvey read(ByteReader in, boolean detailed) {
        return new RunSurvey(
                in.i64(),
                ListCodec.read(in, Piece::read),
                detailed ? new Detail(in.i64(), in.bool(), VerdictMap.read(in)) : null);
    }
}
