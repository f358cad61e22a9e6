package io.covey.bucket.spill;

import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.RecentLoads;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.queue.SpillableQueue;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.queue.SpilledRun;
import io.covey.bucket.recall.Recalls;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.DormantIndex;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.share.Activity;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.slot.SlotTable;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a bucket's messages on disk, and decides which to read. It does not change the replicated state, so any
 * replica may use it between batches. Confined to the partition's thread.
 */
public final class SpillPlanner {
    /** The maximum number of reads in one plan, which bounds how long the next consumer waits. */
    private static final int READS_MAX = 64;

    private static final int BACKGROUND_READS_MAX = 16;

    /** The most that one read loads to fill a consumer's window. */
    private static final long WINDOW_BYTES_MAX = 256 << 10;

    /** Waiting consumers share a plan down to this size, which is that of the chunk that a read decodes anyway. */
    private static final long READ_BYTES_MIN = 64 << 10;

    /** A consumer whose share of the read-ahead is smaller gets its messages only when its window is half empty. */
    private static final int READ_AHEAD_DIVISOR_MAX = 128;

    /** The number of queues without a consumer that one review checks. */
    private static final int REVIEWED_MAX = 2_048;
    /** The number of dormant sessions in one slice of the summaries. */
    private static final int SUMMARIZED_MAX = 4_096;

    /** The size up to which adjacent runs are merged to free the memory of a descriptor. */
    private static final long MERGED_BYTES_MAX = 256 << 10;

    /** A merge gives the queue its own copy of shared messages, so it copies more only for a queue with many runs. */
    private static final long UNSHARED_BYTES_MAX = 4 << 10;

    private static final int SHARING_RUNS_MAX = 4;

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final GroupTable groups;
    private final LongSupplier timeMillis;
    private final SpillIndex index;
    private final Recalls recalls;

    private final LongSupplier writer;
    private final BroadcastPlanner broadcasts;
    private final LogEvictionPlanner logs;
    private final QueueInventory inventory;
    private long plannedBytes;
    private int nextReviewed;
    private int nextReviewedSlot;
    private int nextRequestedSlot;

    /**
     * The limits of a plan.
     *
     * @param readAheadBytes how much the consumers may together have in memory beyond their windows
     * @param bytesMax the size after which a plan ends, and the most that one read loads
     * @param expiryDelayMillis how long expired messages stay on disk, so that one read can drop many of them
     * @param startsLarge whether to load a large message for a connection that has not acknowledged any message yet
     * @param mergesRuns whether to merge the small runs that each new owner adds to the queues of offline sessions
     */
    public record Budget(
            long readAheadBytes, long bytesMax, long expiryDelayMillis, boolean startsLarge, boolean mergesRuns) {
        /** Creates limits under which no runs are merged. */
        public Budget(long readAheadBytes, long bytesMax, long expiryDelayMillis, boolean startsLarge) {
            this(readAheadBytes, bytesMax, expiryDelayMillis, startsLarge, false);
        }

        /** Creates limits under which every consumer is served. */
        public Budget(long readAheadBytes, long bytesMax, long expiryDelayMillis) {
            this(readAheadBytes, bytesMax, expiryDelayMillis, true);
        }
    }

    /**
     * A queue with messages on disk, or in the memory of a node that cannot spill, or a piece of a broadcast log.
     *
     * @param offlineSinceMillis when the session disconnected, or the rank of a piece;
     *     {@link #GROUP_OFFLINE} or {@link #CONNECTED}
     * @param queueBytes their size as it counts towards a queue's limit, with shared messages in full
     * @param servesTenants see {@link SpilledQueue#servesTenants}
     * @param duplicate whether a larger audience of the same name in this bucket already counts the shared messages
     */
    public record Summary(
            QueueName queue,
            long offlineSinceMillis,
            long messages,
            long queueBytes,
            long diskBytes,
            boolean evictable,
            boolean servesTenants,
            boolean duplicate) {

        /** Describes a queue that is evictable unless its kind of session forbids that. */
        public Summary(QueueName queue, long offlineSinceMillis, long messages, long queueBytes, long diskBytes) {
            this(
                    queue,
                    offlineSinceMillis,
                    messages,
                    queueBytes,
                    diskBytes,
                    SessionKind.of(queue.name()).isEvictable(),
                    false,
                    false);
        }

        public static final long CONNECTED = Long.MAX_VALUE;

        /** A Shared Subscription without a connected member ranks after all offline sessions. */
        public static final long GROUP_OFFLINE = Long.MAX_VALUE - 1;

        /** Returns the size under the name of the session, the group or the filter, which all its parts have. Withheld messages block nobody. */
        public QueueSize size(long nowMillis) {
            Activity activity = offlineSinceMillis == CONNECTED
                    ? Activity.CONNECTED
                    : Activity.ofOffline(offlineSinceMillis, nowMillis);
            return new QueueSize(queue, activity, duplicate || queue.isWithheld() ? 0 : queueBytes).ofWhole();
        }
    }

    /**
     * @param timeMillis returns the time of the bucket's last batch
     * @param writer returns the {@code RunId.writer} of the bucket's last batch
     */
    public SpillPlanner(
            MemoryAccount memoryAccount,
            SpillIndex index,
            SessionTable sessions,
            GroupTable groups,
            Recalls recalls,
            LongSupplier timeMillis,
            LongSupplier writer) {
        this.recalls = recalls;
        this.writer = writer;
        this.logs = new LogEvictionPlanner(sessions);
        this.inventory = new QueueInventory(sessions, groups, logs, this::receiverOfflineSince);
        this.broadcasts = new BroadcastPlanner(memoryAccount, sessions, timeMillis);
        this.memoryAccount = memoryAccount;
        this.index = index;
        this.sessions = sessions;
        this.groups = groups;
        this.timeMillis = timeMillis;
    }

    public QueueInventory inventory() {
        return inventory;
    }

    /** Returns how much memory a {@code Spill} could free at most. */
    public long spillableBytes() {
        return memoryAccount.spillableBytes();
    }

    /** Returns whether any session has withheld messages. */
    public boolean hasWithheld() {
        return memoryAccount.withheldMessages() > 0;
    }

    /** Returns whether one {@code Spill} may move only a part of the queues. */
    public boolean spillsInSlices() {
        return sessions.size() > QueueSpiller.SLICE_QUEUES && memoryAccount.hasFormat(ReplayedFormat.SLICED_SPILLS);
    }

    /** Returns the number of messages on disk. A message counts once for each queue or broadcast log. */
    public long messages() {
        return index.messages();
    }

    /** Returns the encoded size of the messages on disk, without shared chunks. */
    public long diskBytes() {
        return index.diskBytes();
    }

    /** Returns a number that changes whenever {@link #referenced} loses positions. */
    public long changes() {
        return index.changes();
    }

    /** Returns the positions that this replica's disk must have. */
    public ChunkRanges referenced() {
        return index.referenced();
    }

    /** Describes one slice of the queues on disk, without histories. The first has all that are not dormant. */
    public List<Summary> summaries(int slice) {
        SessionStore store = sessions.store();
        Stream<Summary> dormant = IntStream.range(slice * SUMMARIZED_MAX, (slice + 1) * SUMMARIZED_MAX)
                .filter(slot -> store.dormant().has(DormantIndex.Trait.ON_DISK, slot))
                .mapToObj(slot -> dormantSummary(store.peek(slot)));
        return slice > 0
                ? dormant.toList()
                : Stream.of(
                                index.all().stream()
                                        .filter(queue -> !queue.name().isHistory())
                                        .map(this::summary),
                                dormant,
                                logs.summaries())
                        .flatMap(each -> each)
                        .toList();
    }

    public int summarySlices() {
        return sessions.store().dormant().end(DormantIndex.Trait.ON_DISK) / SUMMARIZED_MAX + 1;
    }

    private Summary dormantSummary(SessionState session) {
        SpilledQueue queue = Objects.requireNonNull(
                Objects.requireNonNull(session.durable()).queue().backlog().spilled());
        return new Summary(
                QueueName.attributed(session.clientId()),
                receiverOfflineSince(session),
                queue.messages(),
                queue.queueBytes(),
                queue.diskBytes(),
                session.kind().isEvictable(),
                queue.servesTenants(),
                /* duplicate= */ false);
    }

    private Summary summary(SpilledQueue queue) {
        QueueName name = queue.name();
        boolean evictable = name.group()
                ? group(name).isEvictable()
                : SessionKind.of(name.name()).isEvictable();
        return new Summary(
                name.group() ? name : QueueName.attributed(name.name()),
                name.group() ? offlineSince(queue) : receiverOfflineSince(session(name)),
                queue.messages(),
                queue.queueBytes(),
                queue.diskBytes(),
                evictable,
                queue.servesTenants(),
                /* duplicate= */ false);
    }

    /** Ranks withheld messages like the other messages of their client. */
    private long receiverOfflineSince(SessionState session) {
        SessionState receiver = session.kind() == SessionKind.WITHHELD
                ? Objects.requireNonNullElse(sessions.store().peek(SessionKind.receiverOf(session.clientId())), session)
                : session;
        return receiver.owner() == null ? receiver.disconnectedAtMillis() : Summary.CONNECTED;
    }

    /** Returns whether {@link #plan} may have work. The call is cheap. */
    public boolean mayNeedReads() {
        return !index.urgent().isEmpty()
                || !index.expiring().isEmpty()
                || broadcasts.mayNeedReads()
                || index.deleted().needsReads()
                || recalls.needsReads()
                || sessions.store().dormant().hasReadRequests();
    }

    /**
     * Makes the next plans consider every queue that has a consumer, and the expired messages of a slice of all queues.
     * Call it every few seconds.
     */
    public void review(Budget budget) {
        broadcasts.review(budget);
        reviewDormant(budget);
        index.urgent().addAll(index.consumed());
        int from = nextReviewed < index.all().size() && index.all().size() > REVIEWED_MAX ? nextReviewed : 0;
        nextReviewed = Math.min(index.all().size(), from + REVIEWED_MAX);
        for (SpilledQueue queue : index.all().subList(from, nextReviewed)) {
            if (offlineSince(queue) == Summary.CONNECTED
                    || queueOf(queue).backlog().isPinned(timeMillis.getAsLong())
                    || !queueOf(queue).excess(memoryAccount.limits()).isEmpty()) {
                index.urgent().add(queue);
            } else {
                index.consumed().remove(queue);
            }
            if (expiryRead(queue, budget) != null) {
                index.expiring().add(queue);
            }
        }
    }

    private void reviewDormant(Budget budget) {
        DormantIndex dormant = sessions.store().dormant();
        BucketLimits limits = memoryAccount.limits();
        DormantIndex.Trait wanted = limits.queueOverflow() == QueueOverflow.DROP_OLDEST
                ? DormantIndex.Trait.ANY
                : DormantIndex.Trait.REVIEWED;
        int slot = dormant.next(wanted, nextReviewedSlot);
        for (int decoded = 0; decoded < REVIEWED_MAX && slot != SlotTable.NONE; slot = dormant.next(wanted, slot + 1)) {
            if (dormant.has(DormantIndex.Trait.REVIEWED, slot) || dormant.mayExceed(slot, limits)) {
                decoded++;
                DeliveryQueue queue = Objects.requireNonNull(
                                sessions.store().peek(slot).durable())
                        .queue();
                SpilledQueue spilled = queue.backlog().spilled();
                if (!queue.excess(limits).isEmpty() || (spilled != null && expiryRead(spilled, budget) != null)) {
                    dormant.requestRead(slot);
                }
            }
        }
        nextReviewedSlot = Math.max(0, slot);
    }

    /** Wakes as many of the dormant sessions with a request as one plan can serve, in turn. */
    private void wakeRequested() {
        DormantIndex dormant = sessions.store().dormant();
        for (int i = index.expiring().size(); i < READS_MAX && dormant.hasReadRequests(); i++) {
            int slot = dormant.next(DormantIndex.Trait.READ_REQUESTED, nextRequestedSlot);
            slot = slot == SlotTable.NONE ? dormant.next(DormantIndex.Trait.READ_REQUESTED, 0) : slot;
            sessions.store().wake(slot);
            nextRequestedSlot = slot + 1;
        }
    }

    /**
     * Returns the next reads, at most one per queue. A queue is considered again when its part has been applied, when
     * its consumer makes progress, and after {@link #review}.
     */
    public List<QueueRead> plan(Budget budget) {
        wakeRequested();
        List<QueueRead> shared = new ArrayList<>();
        List<QueueRead> reads = new ArrayList<>();
        // Broadcasts have a budget of their own, so that neither kind of read starves the other.
        long broadcastBytes = broadcasts.plan(budget, READS_MAX, shared);
        long bytes = 0;
        while (!index.urgent().isEmpty() && reads.size() < READS_MAX && bytes < budget.bytesMax) {
            SpilledQueue queue = removeFirst(index.urgent());
            QueueRead read = frontRead(queue, budget);
            if (read != null) {
                index.expiring().remove(queue);
                reads.add(read);
                bytes += loadedBytes(read, queue);
            }
        }
        while (!index.expiring().isEmpty() && reads.size() < BACKGROUND_READS_MAX && bytes < budget.bytesMax) {
            QueueRead read = expiryRead(removeFirst(index.expiring()), budget);
            if (read != null) {
                reads.add(read);
                bytes += Math.min(read.keepBytes(), read.size().queueBytes());
            }
        }
        plannedBytes = broadcastBytes + bytes;
        reads.addAll(shared);
        if (index.deleted().needsReads()) {
            reads.addAll(index.deleted().plan());
        }
        reads.addAll(0, recalls.plan()); // first, because a load from the same run would make a survey stale
        return reads;
    }

    /** Estimates how much the last {@link #plan} loads. */
    public long plannedBytes() {
        return plannedBytes;
    }

    /** Returns what recent loads have dispatched, and their consumers have yet to take. */
    public RecentLoads.Pending pendingLoads() {
        return index.recent().pending(timeMillis.getAsLong());
    }

    private static long loadedBytes(QueueRead read, SpilledQueue queue) {
        long first = queue.runs().get(0).front().queueBytes();
        return read.keepBytes() == 0
                ? 0
                : Math.max(first, Math.min(read.keepBytes(), read.size().queueBytes()));
    }

    /** Returns the reads that evict at least this much of a queue's oldest messages on disk, or all of them. */
    public List<QueueRead> planEviction(QueueName name, long queueBytes, long limit) {
        return planEviction(name, queueBytes, Summary.CONNECTED, limit);
    }

    /** Like {@link #planEviction(QueueName, long, long)}, but spares the broadcasts above a rank. */
    public List<QueueRead> planEviction(QueueName name, long queueBytes, long rankMax, long limit) {
        if (name.isBroadcastLog()) {
            return logs.plan(name, queueBytes, rankMax, limit);
        }
        SpillableQueue queue = find(name);
        SpilledQueue spilled = queue == null ? null : queue.backlog().spilled();
        List<QueueRead> reads = new ArrayList<>();
        long left = queueBytes;
        for (int i = 0; spilled != null && i < spilled.runs().size() && left > 0; i++) {
            SpilledRun run = spilled.runs().get(i);
            if (awaitsReceipts(run)) {
                break;
            }
            reads.add(read(spilled, run, new QueueRead.Excess(0, left, QueuePart.Reason.EVICTED, limit), 0, false));
            // A scan of tracked messages may stop early, and newer runs must not go first.
            left -= run.isTracked() ? left : run.size().queueBytes();
        }
        return reads;
    }

    /** Returns whether drops from a run must wait, because earlier outcomes have not been published. */
    private boolean awaitsReceipts(SpilledRun run) {
        return run.isTracked() && memoryAccount.outcomes().isBacklogged();
    }

    private @Nullable QueueRead frontRead(SpilledQueue spilled, Budget budget) {
        SpillableQueue queue = queueOf(spilled);
        GroupHistory history = spilled.name().isHistory() ? groups.histories().find(spilled.name()) : null;
        if (history != null && queue.excess(memoryAccount.limits()).isEmpty()) {
            return history.nextRead(budget.bytesMax, timeMillis.getAsLong());
        }
        long keepBytes = 0;
        if (offlineSince(spilled) == Summary.CONNECTED) {
            index.consumed().add(spilled);
            long share =
                    Math.max(READ_BYTES_MIN, budget.bytesMax / (index.urgent().size() + 1));
            keepBytes = Math.min(Math.min(budget.bytesMax, share), consumerBytes(spilled, queue.backlog(), budget));
        } else {
            index.consumed().remove(spilled);
        }
        if (queue.backlog().isPinned(timeMillis.getAsLong()) && PinnedHead.needsOwnMessages(queue.backlog())) {
            keepBytes = Math.min(budget.bytesMax, WINDOW_BYTES_MAX);
        }
        QueueRead.Excess excess = queue.excess(memoryAccount.limits());
        excess = excess.isEmpty() ? spilled.takeEviction(timeMillis.getAsLong()) : excess;
        if (!excess.isEmpty() && queue.backlog().hasBroadcasts()) { // which are the oldest shows only in memory
            excess = QueueRead.Excess.NONE;
            keepBytes = queue.backlog().isBroadcastBefore(0) ? keepBytes : Math.max(keepBytes, 1);
        }
        return keepBytes == 0 && excess.isEmpty()
                ? null
                : read(spilled, spilled.runs().get(0), excess, keepBytes, false);
    }

    /** Loads only what can be dispatched or fits the read-ahead, because the next spill would move the rest back. */
    private long consumerBytes(SpilledQueue spilled, Backlog backlog, Budget budget) {
        SpilledRun run = spilled.runs().get(0);
        long frontBytes = run.front().queueBytes();
        if (!budget.startsLarge
                && frontBytes >= Message.LARGE_PAYLOAD_BYTES
                && queueOf(spilled) instanceof DeliveryQueue queue
                && !queue.hasAcknowledged()) {
            return 0;
        }
        int consumers = index.consumed().size();
        long readAhead = consumers > READ_AHEAD_DIVISOR_MAX ? 0 : budget.readAheadBytes / consumers / 2;
        long bytes = backlog.headBytes() + frontBytes <= readAhead ? readAhead : 0;
        if ((backlog.head().size() == 0 && !backlog.isBroadcastBefore(0))
                || (spilled.name().group() && group(spilled.name()).owner().isHeadDelayed(timeMillis.getAsLong()))) {
            long average = run.size().queueBytes() / run.messages() + 1;
            bytes = Math.max(bytes, Math.min(WINDOW_BYTES_MAX, refillBytes(spilled.name(), frontBytes, average)));
        }
        return bytes;
    }

    private long refillBytes(QueueName name, long nextBytes, long averageBytes) {
        if (name.group()) {
            return averageBytes * group(name).owner().refillCount(nextBytes);
        }
        SessionState session = session(name);
        return Objects.requireNonNull(session.durable()).queue().refillBytes(session.window(), nextBytes, averageBytes);
    }

    private @Nullable QueueRead expiryRead(SpilledQueue spilled, Budget budget) {
        long dueMillis = timeMillis.getAsLong() - budget.expiryDelayMillis;
        QueueLimits limits = queueOf(spilled).ownLimits();
        String purged = spilled.purgedTenant(timeMillis.getAsLong());
        for (SpilledRun run : spilled.runs()) {
            if (awaitsReceipts(run)) {
                return null;
            }
            if (run.tenants().messages(purged) > 0) {
                return read(spilled, run, QueueRead.Excess.NONE, budget.bytesMax, true)
                        .purging(purged);
            }
            if (run.unconfirmedAtMillis() <= dueMillis) {
                return read(spilled, run, QueueRead.Excess.NONE, Math.min(budget.bytesMax, READ_BYTES_MIN), true);
            }
            if (run.rewriteDueMillis() <= dueMillis) {
                return read(spilled, run, QueueRead.Excess.NONE, budget.bytesMax, true);
            }
            if (run.isWorthCompacting() && offlineSince(spilled) != Summary.CONNECTED) {
                return read(spilled, run, QueueRead.Excess.NONE, budget.bytesMax, true);
            }
            RunFront front = run.front();
            if (limits.expiresAtMillis(front.publishedAtMillis(), front.expiresAtMillis()) <= dueMillis) {
                return read(spilled, run, QueueRead.Excess.NONE, 0, false);
            }
        }
        boolean fragmented = spilled.runs().size() > SHARING_RUNS_MAX
                && spilled.runs().stream().anyMatch(SpilledRun::isSplit);
        return (budget.mergesRuns || fragmented) && offlineSince(spilled) != Summary.CONNECTED
                ? mergeRead(spilled)
                : null;
    }

    /** Returns a rewrite that appends a small run to its predecessor, or first lets this owner extend that. */
    private @Nullable QueueRead mergeRead(SpilledQueue spilled) {
        List<SpilledRun> runs = spilled.runs();
        for (int i = 1; i < runs.size(); i++) {
            SpilledRun previous = runs.get(i - 1);
            if (previous.size().queueBytes() + runs.get(i).size().queueBytes() <= MERGED_BYTES_MAX
                    && (runs.size() > SHARING_RUNS_MAX
                            || previous.sharedBytes() + runs.get(i).sharedBytes() <= UNSHARED_BYTES_MAX)) {
                SpilledRun run = previous.isExtensibleBy(writer.getAsLong()) ? runs.get(i) : previous;
                return read(spilled, run, QueueRead.Excess.NONE, MERGED_BYTES_MAX, true);
            }
        }
        return null;
    }

    private QueueRead read(
            SpilledQueue spilled, SpilledRun run, QueueRead.Excess excess, long keepBytes, boolean rewrite) {
        QueueLimits limits = queueOf(spilled).ownLimits();
        return new QueueRead(
                spilled.name(),
                run.range(),
                run.size(),
                excess,
                keepBytes,
                rewrite,
                limits,
                timeMillis.getAsLong(),
                run.tenants().copy(),
                run.isTracked(),
                memoryAccount.hasFormat(ReplayedFormat.COMPLETE_OUTCOMES));
    }

    private long offlineSince(SpilledQueue queue) {
        if (queue.name().group()) {
            return queue.name().isHistory() || group(queue.name()).owner().isOffline()
                    ? Summary.GROUP_OFFLINE
                    : Summary.CONNECTED;
        }
        SessionState session = session(queue.name());
        return session.owner() == null ? session.disconnectedAtMillis() : Summary.CONNECTED;
    }

    private SpillableQueue queueOf(SpilledQueue spilled) {
        return Objects.requireNonNull(find(spilled.name()));
    }

    private @Nullable SpillableQueue find(QueueName name) {
        if (name.isHistory()) {
            GroupHistory history = groups.histories().find(name);
            return history == null ? null : history.stored();
        }
        if (name.group()) {
            return groups.backlog(name);
        }
        SessionState session = sessions.store().peek(name.sessionId());
        DurableState durable = session == null ? null : session.durable();
        return durable == null ? null : durable.queue();
    }

    private SessionState session(QueueName name) {
        return Objects.requireNonNull(sessions.store().peek(name.name()));
    }

    private GroupBacklog group(QueueName name) {
        return Objects.requireNonNull(groups.backlog(name));
    }

    private static SpilledQueue removeFirst(Set<SpilledQueue> queues) {
        Iterator<SpilledQueue> iterator = queues.iterator();
        SpilledQueue first = iterator.next();
        iterator.remove();
        return first;
    }
}
