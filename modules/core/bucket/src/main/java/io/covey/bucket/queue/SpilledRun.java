package io.covey.bucket.queue;

import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes consecutive messages of a queue that are on disk. Its size in memory does not depend on their number.
 * Messages are appended at the end and removed at the front.
 */
public final class SpilledRun {

    /** Messages whose expiry times are out of order by less than this count as expiring in order. */
    private static final long DISORDER_MILLIS_MAX = 10_000;

    /** A run is rewritten only if at least this fraction of it can expire. */
    private static final int EXPIRING_DIVISOR = 8;

    /** A run is rewritten when about this fraction of its expiring messages has expired. */
    private static final int EXPIRED_DIVISOR = 4;

    /** The most that a run of mostly shared messages copies of them for its outcomes. */
    private static final long COPIED_BYTES_MAX = 64 << 10;

    // The flags in a snapshot.
    private static final int EXPIRES_IN_ORDER = 1;
    private static final int WITH_TENANTS = 2;
    private static final int TRACKED = 4;
    private static final int WITH_UNCONFIRMED = 8;
    private static final int SPLIT = 16;
    private static final int WITH_RECALLS = 32;

    private static final int NOT_SPLIT = -1;

    // The id, the size and the front are inlined, because each session of a fleet may have a run.
    private long writer;
    private long number;
    private long first;
    private long end;
    private long queueBytes;
    private long expiringBytes;
    private long diskBytes;
    private long frontPublishedAtMillis;
    private long frontExpiresAtMillis;
    private long frontBytes;
    private long earliestExpiryMillis = Message.NEVER;
    private long latestExpiryMillis;
    private boolean expiresInOrder = true;
    private TenantSizes tenants = TenantSizes.NONE;
    private boolean tracked;
    private long unconfirmedAtMillis = Message.NEVER;

    /** For the front of a run that was {@linkplain #splitOff split}: how many more positions its last chunk has. */
    private int padding = NOT_SPLIT;

    private List<RecallRule> recalls = List.of();

    SpilledRun(RunId id) {
        rename(id);
    }

    public RunId id() {
        return new RunId(writer, number);
    }

    /** Changes the id of a run that leaves its bucket in a {@code Redistribution}. */
    public void rename(RunId newId) {
        writer = newId.writer();
        number = newId.number();
    }

    long first() {
        return first;
    }

    long end() {
        return end;
    }

    public long messages() {
        return end - first;
    }

    /** Returns whether a message of this run needs an outcome, so that it cannot be dropped unread. */
    public boolean isTracked() {
        return tracked;
    }

    public ChunkRange range() {
        return new ChunkRange(id(), first, end);
    }

    public RunSize size() {
        return new RunSize(queueBytes, expiringBytes, diskBytes);
    }

    /** Estimates the size of the messages that this run shares with others. */
    public long sharedBytes() {
        return Math.max(0, queueBytes - diskBytes - messages() * RunSize.MEMORY_OVERHEAD_BYTES);
    }

    /** Returns the messages by tenant, if the run's queue belongs to none. The result must not be modified. */
    public TenantSizes tenants() {
        return tenants;
    }

    void addTenants(TenantSizes added, int sign) {
        if (!added.isEmpty()) {
            tenants = tenants.isEmpty() ? new TenantSizes() : tenants;
            tenants.addAll(added, sign);
        }
    }

    private void setSize(RunSize size) {
        queueBytes = size.queueBytes();
        expiringBytes = size.expiringBytes();
        diskBytes = size.diskBytes();
    }

    public RunFront front() {
        return new RunFront(frontPublishedAtMillis, frontExpiresAtMillis, frontBytes);
    }

    private void setFront(RunFront front) {
        frontPublishedAtMillis = front.publishedAtMillis();
        frontExpiresAtMillis = front.expiresAtMillis();
        frontBytes = front.queueBytes();
    }

    void append(QueuedMessage entry, int encodedBytes) {
        Message message = entry.held().message();
        long expiry = message.expiresAtMillis();
        if (first == end) {
            setFront(RunFront.of(message, entry.queueBytes(), entry.parkedPacketId() != 0));
        }
        if (expiry != Message.NEVER && entry.parkedPacketId() != 0) {
            expiresInOrder = false; // it stays, so later messages cannot expire from the front
        } else if (expiry != Message.NEVER) {
            boolean allExpire = expiringBytes == queueBytes;
            expiresInOrder &= allExpire && expiry >= latestExpiryMillis - DISORDER_MILLIS_MAX;
            earliestExpiryMillis = Math.min(earliestExpiryMillis, expiry);
            latestExpiryMillis = Math.max(latestExpiryMillis, expiry);
        }
        setSize(size().plus(message, entry.queueBytes(), encodedBytes));
        tracked |= message.isTracked();
        end++;
    }

    void trackUnconfirmed(QueuedMessage appended) {
        if (appended.parkedPacketId() != 0) {
            unconfirmedAtMillis = Math.min(unconfirmedAtMillis, appended.unconfirmedAtMillis());
        }
    }

    /** Returns when to rewrite the front of the run, because a parked message there ends as unconfirmed. */
    public long unconfirmedAtMillis() {
        return unconfirmedAtMillis;
    }

    /** Records that all parked messages, which precede the others, have left this run. */
    void clearUnconfirmed() {
        unconfirmedAtMillis = Message.NEVER;
    }

    /** Returns whether later positions of this run's id have been written, so that it cannot be extended. */
    public boolean isSplit() {
        return padding != NOT_SPLIT;
    }

    /** Returns whether this owner may append to the run. Another one may have appended other messages to it. */
    public boolean isExtensibleBy(long ownWriter) {
        return writer == ownWriter && !isSplit() && recalls.isEmpty();
    }

    /** Returns the rules of the recalls whose messages are still in this run. A load drops them. */
    public List<RecallRule> recalls() {
        return recalls;
    }

    void addRecall(RecallRule rule) {
        recalls = Stream.concat(recalls.stream(), Stream.of(rule)).toList();
    }

    long recallBytes() {
        return recalls.isEmpty()
                ? 0
                : recalls.stream().mapToLong(RecallRule::bytes).sum();
    }

    /** Returns whether to rewrite the run without its recalled messages. That must not copy many shared ones. */
    public boolean isWorthCompacting() {
        return !recalls.isEmpty() && sharedBytes() <= queueBytes / EXPIRING_DIVISOR;
    }

    /** Returns the positions after the end of a split run that are in its last chunk. */
    ChunkRange padding() {
        return new ChunkRange(id(), end, end + Math.max(0, padding));
    }

    /** Removes some, but not all, messages from the front, and returns them as a run with the same id. */
    SpilledRun splitOff(RunSurvey.Piece piece) {
        SpilledRun front = new SpilledRun(id());
        front.first = first;
        front.end = first + piece.messages();
        front.padding = (int) (piece.chunkEnd() - front.end);
        front.setFront(front());
        front.setSize(remove(piece.messages(), piece.size(), piece.next()));
        front.earliestExpiryMillis = earliestExpiryMillis;
        front.latestExpiryMillis = latestExpiryMillis;
        front.expiresInOrder = expiresInOrder;
        front.tracked = tracked;
        front.recalls = recalls;
        front.unconfirmedAtMillis = unconfirmedAtMillis;
        front.addTenants(tenants, 1);
        addTenants(piece.tenants(), -1);
        front.addTenants(tenants, -1);
        return front;
    }

    /** Removes messages from the front, and returns their size. */
    RunSize remove(long count, RunSize size, RunFront next) {
        first += count;
        setFront(next);
        // The size of unreadable messages is an estimate, which the run's last part corrects.
        RunSize removed = first == end ? size() : size.atMost(size());
        setSize(size().minus(removed));
        return removed;
    }

    /**
     * Returns when to rewrite the run without its expired messages, which is needed if they are behind messages that
     * live longer. The delay after the first expiry is at most the age of the oldest message, so a message is rewritten
     * only a few times. A run with few expiring messages, or with mostly shared ones, which that would copy, is rewritten
     * only for outcomes.
     */
    public long rewriteDueMillis() {
        if (expiresInOrder || earliestExpiryMillis == Message.NEVER) {
            return Message.NEVER;
        }
        long age = Math.max(0, earliestExpiryMillis - frontPublishedAtMillis);
        boolean mostlyShared = diskBytes < queueBytes / EXPIRING_DIVISOR;
        if (mostlyShared || expiringBytes < queueBytes / EXPIRING_DIVISOR) {
            boolean needsOutcomes = tracked && (!mostlyShared || sharedBytes() <= COPIED_BYTES_MAX); // [one outcome]
            return needsOutcomes ? earliestExpiryMillis + age : Message.NEVER;
        }
        return earliestExpiryMillis + Math.min(age, (latestExpiryMillis - earliestExpiryMillis) / EXPIRED_DIVISOR);
    }

    public void write(ByteWriter out) {
        range().write(out);
        size().write(out);
        front().write(out);
        out.varLong(earliestExpiryMillis).varLong(latestExpiryMillis);
        out.u8((expiresInOrder ? EXPIRES_IN_ORDER : 0)
                | (tenants.isEmpty() ? 0 : WITH_TENANTS)
                | (tracked ? TRACKED : 0)
                | (isSplit() ? SPLIT : 0)
                | (recalls.isEmpty() ? 0 : WITH_RECALLS)
                | (unconfirmedAtMillis == Message.NEVER ? 0 : WITH_UNCONFIRMED));
        if (unconfirmedAtMillis != Message.NEVER) {
            out.varLong(unconfirmedAtMillis);
        }
        if (!tenants.isEmpty()) {
            tenants.write(out);
        }
        if (isSplit()) {
            out.varInt(padding);
        }
        if (!recalls.isEmpty()) {
            ListCodec.write(recalls, RecallRule::write, out);
        }
    }

    static SpilledRun read(ByteReader in) {
        ChunkRange range = ChunkRange.read(in);
        SpilledRun run = new SpilledRun(range.run());
        run.first = range.from();
        run.end = range.to();
        run.setSize(RunSize.read(in));
        run.setFront(RunFront.read(in));
        run.earliestExpiryMillis = in.varLong();
        run.latestExpiryMillis = in.varLong();
        int flags = in.u8();
        run.unconfirmedAtMillis = (flags & WITH_UNCONFIRMED) == 0 ? Message.NEVER : in.varLong();
        run.expiresInOrder = (flags & EXPIRES_IN_ORDER) != 0;
        run.tenants = (flags & WITH_TENANTS) == 0 ? TenantSizes.NONE : TenantSizes.read(in);
        run.tracked = (flags & TRACKED) != 0;
        run.padding = (flags & SPLIT) == 0 ? NOT_SPLIT : in.varInt();
        run.recalls = (flags & WITH_RECALLS) == 0 ? List.of() : ListCodec.read(in, RecallRule::read);
        return run;
    }
}
