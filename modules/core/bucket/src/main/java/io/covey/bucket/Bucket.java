package io.covey.bucket;

import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.batch.BatchRetryCache;
import io.covey.bucket.batch.ReorderBuffer;
import io.covey.bucket.batch.ReplicaPosition;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.eviction.OfflineDropCounts;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.memory.PayloadAccount;
import io.covey.bucket.memory.PayloadCounts;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.bucket.numbering.TimeScale;
import io.covey.bucket.retained.AdminRecordIndex;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.spill.SpillPlanner;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import io.covey.routing.RoutePage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of all sessions and retained messages of one partition: a deterministic state machine that changes
 * only by applying batches. Confined to the partition's thread.
 *
 * <p>Bounded by the {@link BucketLimits} of the partition's owner. The estimated size of all data counts towards
 * {@link BucketLimits#bucketBytesMax}.
 */
public final class Bucket {
    /** A bucket that has had only {@linkplain Batch#isRoutine routine} batches for this long is quiet. */
    public static final int QUIET_MILLIS = 60_000;

    private static final int WRITTEN_BYTES_MIN = 4 << 10;

    /** A subscription, retained or delayed message takes this much more heap than snapshot, and a session twice that. */
    private static final int HEAP_ONLY_BYTES = 208;

    /** Exceeds the epochs that the lost batches of a partition can have assigned. */
    private static final long EPOCH_SKIP_MIN = 1L << 36;

    private final BucketLimits limits;
    private final BucketState state;
    private final BatchRetryCache senders;
    private final SpillPlanner spilled;
    private final ReorderBuffer reorderBuffer = new ReorderBuffer();
    private BucketVersion version = BucketVersion.ZERO;
    private int format = FormatVersion.OLDEST;

    /** The node that applied the last batch as owner; 0 before the first. */
    private long owner;

    /** The chunks that the last batch has written. */
    private List<Chunk> chunks = List.of();

    private long confirmedNumber;

    /** Local to this replica, and not part of its snapshots. */
    private long lastWorkMillis;

    /** How far {@link #estimateSnapshot} exceeded the last snapshot. Local to this replica. */
    private long overestimatedBytes;

    /** True while a batch is being applied. Stays true if the batch throws, which marks the replica as corrupt. */
    private boolean mutating;

    /**
     * Creates an empty bucket. Allowed only when the cluster first forms: later, a partition with a missing bucket must
     * wait for a replica, because an empty bucket would lose sessions.
     */
    public Bucket(BucketLimits limits) {
        this.limits = limits;
        senders = new BatchRetryCache();
        // Each batch brings its limits. Until the first one, the spill planner must not drop by outdated ones.
        state = new BucketState(limits.withoutDrops(), senders);
        spilled = new SpillPlanner(
                state.memoryAccount(),
                state.spillIndex(),
                state.sessions(),
                state.groups(),
                state.recalls(),
                state::timeMillis,
                () -> RunId.sharedOf(owner, version).writer());
    }

    /** Returns the version after the last batch that this replica applied. */
    public BucketVersion version() {
        return version;
    }

    /**
     * Returns the {@link FormatVersion} of this bucket's snapshots. It follows the cluster's version with the next
     * batch, so that all replicas change at the same point.
     */
    public int format() {
        return format;
    }

    /**
     * Returns the node incarnation that applied the last batch as owner; 0 before the first. Replicas with equal
     * version and equal owner have applied the same batches.
     */
    public long owner() {
        return owner;
    }

    /** Returns the version together with the {@link #owner}. */
    public ReplicaVersion replicaVersion() {
        return new ReplicaVersion(version, owner);
    }

    /** Returns a copy of the state that decides whether this replica may confirm a batch. */
    public ReplicaPosition position() {
        return ReplicaPosition.of(replicaVersion(), senders);
    }

    /**
     * Returns the node incarnations that have connections or cached batch results in this bucket, in ascending order.
     */
    public long[] nodes() {
        return state.nodes().toArray();
    }

    /**
     * Applies a batch as the owner, or returns the cached result if the sender retries its last batch. The generation
     * increases if the previous batch was applied by another node or in an earlier term.
     *
     * @throws IllegalStateException if an earlier batch failed midway: this replica is corrupt, and its node must halt
     */
    public BatchOutcome apply(Batch batch, ApplyContext applyContext) {
        checkNotCorrupt();
        BatchRejection rejection = rejection(batch, applyContext);
        if (rejection != null) {
            return new BatchOutcome.Rejected(rejection);
        }
        if (batch.isRead()) {
            return read(batch);
        }
        BatchRetryCache.LastBatch last = senders.last(batch.sender());
        if (last != null && last.sequence() == batch.sequence()) {
            BatchResult again = resultOfRetry(batch, last.result());
            return new BatchOutcome.Applied(again, last.step(), SyncRules.of(batch, false, again));
        }
        // A node that was declared dead must rejoin as a new incarnation, even if it reappears in the member list.
        if (!isNext(batch, last) || senders.hasDeparted(batch.sender().node())) {
            return new BatchOutcome.Rejected(BatchRejection.SEQUENCE_GAP);
        }
        reorderBuffer.clear(); // this replica may have been a backup
        BucketVersion after = version.next(applyContext.self() == owner, applyContext.term());
        // Use the owner's time, not the sender's: a sender with a fast clock would expire messages too early.
        long now = Math.max(timeMillis(), applyContext.timeMillis());
        now += now == ReplicationStep.TIME_OF_BATCH ? 1 : 0;
        int formatAfter = Math.max(format, applyContext.format());
        if (formatAfter < FormatVersion.NEWEST) {
            formatAfter = Math.max(formatAfter, batch.formatMin());
        }
        ReplicationStep step = new ReplicationStep(
                applyContext.self(),
                owner,
                version,
                after,
                limitsFor(batch, applyContext.limits()),
                now,
                applyContext.pressure(),
                applyContext.spill(),
                applyContext.delivery(),
                formatAfter,
                // Every recovery starts a generation, and no replica can detect whether it has lost batches.
                after.generation() != version.generation());
        if (step.skipsNumbers()) { // the first batch of a generation
            state.memoryAccount().drops().promote(!applyContext.isMember().test(owner), timeMillis());
        }
        state.memoryAccount().setObserver(applyContext.observer());
        state.memoryAccount().drops().start();
        boolean mayLose = SyncRules.mayLose(batch, state.sessions());
        BatchRetryCache.LastBatch applied = mutate(batch, step);
        state.memoryAccount().drops().stop();
        state.memoryAccount().setObserver(null); // only the owner reports trace events
        if (!batch.isRoutine() || step.spill() != null || step.owner() != step.ownerBefore()) {
            lastWorkMillis = now;
        }
        return new BatchOutcome.Applied(
                applied.result(), applied.step(), SyncRules.of(batch, mayLose, applied.result()));
    }

    /** Executes queries without a new version. Their results may show batches that a failover will discard. */
    private BatchOutcome read(Batch batch) {
        if (senders.hasDeparted(batch.sender().node())) {
            return new BatchOutcome.Rejected(BatchRejection.SEQUENCE_GAP);
        }
        List<Result> results = new ArrayList<>(batch.commands().size());
        for (Command command : batch.commands()) {
            if (!command.isQuery() && !(command instanceof Command.DescribeSession)) {
                throw new IllegalArgumentException("a read contains the command " + command.type());
            }
            results.add(state.apply(command, timeMillis()));
        }
        return new BatchOutcome.Read(new BatchResult(results, RouteDelta.NONE, List.of()));
    }

    /**
     * Returns the limits under which the owner applies a batch. The memory account counts a large payload once per
     * message that references it, such as a retained message queued for many subscribers, although memory and snapshots
     * hold it once. The limit is raised by that difference and replicated in the {@link ReplicationStep}, so all
     * replicas make the same decision however they share payloads.
     * The same applies to {@link #savedBytes}.
     */
    private BucketLimits limitsFor(Batch batch, @Nullable BucketLimits active) {
        BucketLimits base = active == null ? limits : active;
        if (base.queueOverflow() == QueueOverflow.REFUSE && enforcesLimits(batch)) {
            base = base.forTrimming();
        }
        AdminRecordIndex admin = state.retained().admin();
        BucketLimits raised = admin.size() == 0 ? base : base.raisedBy(admin.size(), admin.bytes());
        PayloadCounts held = state.memoryAccount().payloads();
        long extra = duplicateBytes() + Math.max(0, savedBytes());
        if (held.totalBytes() > 0) {
            for (byte[] payload : batch.largePayloads()) {
                extra += held.contains(payload) ? payload.length : 0;
            }
        }
        return extra == 0
                ? raised
                : raised.withExtraBucketBytes(Math.min(extra, Long.MAX_VALUE - raised.bucketBytesMax()));
    }

    private static boolean enforcesLimits(Batch batch) {
        for (int i = 0; i < batch.commands().size(); i++) {
            if (batch.commands().get(i) instanceof MaintenanceCommand.EnforceLimits) {
                return true;
            }
        }
        return false;
    }

    /** Returns the part of the estimated size that does not count towards {@link BucketLimits#bucketBytesMax}. */
    public long exemptBytes() {
        return duplicateBytes() + state.retained().admin().bytes();
    }

    /**
     * Returns the result of a retried batch. Query results are not cached, so queries run again. Making the sender use
     * a new batch instead would add one replication step for each step that a lagging backup catches up.
     */
    private BatchResult resultOfRetry(Batch batch, BatchResult cached) {
        List<Result> results = null;
        for (int i = 0; i < batch.commands().size(); i++) {
            Command command = batch.commands().get(i);
            if (command.isQuery()) {
                results = results == null ? new ArrayList<>(cached.results()) : results;
                // Later batches may be unconfirmed. If a failover discarded them, their route versions would be reused.
                boolean mayShowLater = command instanceof MaintenanceCommand.ReadRoutePage
                        && cached.routes().version() != state.index().routes().version();
                results.set(
                        i, mayShowLater ? new Result.RoutesRead(RoutePage.RETRY) : state.apply(command, timeMillis()));
            }
        }
        List<LoanGrant> loans = state.groups().current().remind(batch.sender());
        return results == null && loans.isEmpty()
                ? cached
                : new BatchResult(
                        results == null ? cached.results() : results, cached.routes(), cached.outbox(), loans);
    }

    private @Nullable BatchRejection rejection(Batch batch, ApplyContext applyContext) {
        long sender = batch.sender().node();
        if (!applyContext.isMember().test(sender)) {
            return BatchRejection.SENDER_NOT_MEMBER;
        }
        if (!applyContext.leaseHeld()) { // [lease required to serve]
            return BatchRejection.LEASE_LOST;
        }
        return applyContext.replicasPresent() ? null : BatchRejection.REPLICAS_MISSING; // [durable before ack]
    }

    /**
     * Applies a batch as a backup.
     *
     * @return true if this replica has applied the batch, now or earlier. False if it is not at {@code step.before()},
     *     or got the batch from another owner: it must not confirm the batch, and needs a full snapshot from the owner
     *     ({@link #restore})
     * @throws IllegalStateException if an earlier batch failed midway: this replica is corrupt, and its node must halt
     */
    public boolean replicate(Batch batch, ReplicationStep step) {
        checkNotCorrupt();
        BatchRetryCache.LastBatch last = senders.last(batch.sender());
        if (last != null && last.sequence() >= batch.sequence()) {
            // A sender starts a batch only after the previous one is confirmed, so older batches are safe to confirm.
            // For the latest batch the steps must match, or two owners applied it to diverged states.
            return last.sequence() > batch.sequence() || last.step().equals(step);
        }
        // A replica that was upgraded cannot apply the rules of its earlier format again.
        if (!replicaVersion().precedes(step) || !isNext(batch, last) || step.format() < format) {
            return false;
        }
        state.memoryAccount().drops().start();
        mutate(batch.forLog(), step); // skip queries: a backup's results are unused, and some queries scan all sessions
        state.memoryAccount().drops().stopAsBackup(timeMillis());
        state.takeEvictionCounts(); // discard the counts: the owner reports them
        return true;
    }

    /** Keeps a batch that {@link #replicate} has rejected, in case only its predecessors are missing. */
    public void buffer(Batch batch, ReplicationStep step) {
        reorderBuffer.add(batch, step, version);
    }

    /**
     * Removes and returns the buffered batch that follows this replica's version, or null. A backup calls this after
     * each batch, and replicates and logs the result like a batch that has just arrived.
     */
    public @Nullable AppliedBatch pollBuffered() {
        return reorderBuffer.poll(version);
    }

    private static boolean isNext(Batch batch, BatchRetryCache.@Nullable LastBatch last) {
        return batch.sequence() == (last == null ? 1 : last.sequence() + 1);
    }

    private void checkNotCorrupt() {
        if (mutating) {
            throw new IllegalStateException("bucket replica is corrupt: an earlier batch failed midway");
        }
    }

    private BatchRetryCache.LastBatch mutate(Batch batch, ReplicationStep step) {
        mutating = true;
        long timeMillis = Math.max(timeMillis(), step.timeOf(batch));
        if (step.skipsNumbers()) {
            state.skipNumbers(timeMillis);
        }
        state.setTime(timeMillis);
        state.beginBatch(step);
        state.sessions().lastConnections().batchFrom(batch.sender().node(), timeMillis);
        BatchRetryCache.LastBatch previous = senders.last(batch.sender());
        if (previous != null) { // a sender starts a batch only after its previous one is confirmed
            confirmedNumber = Math.max(confirmedNumber, previous.step().after().number());
        }
        List<Command> commands = batch.commands();
        List<Result> results = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            results.add(state.apply(commands.get(i), timeMillis));
        }
        List<LoanGrant> loans = state.groups().current().finishBatch(batch.sender(), timeMillis);
        chunks = state.spiller().finishBatch(timeMillis);
        assert chunks.isEmpty() || new AppliedBatch(batch, step).mayWriteChunks() : "recovery could skip these chunks";
        BatchResult result = state.finishBatch(results, loans);
        owner = step.owner();
        version = step.after();
        format = step.format();
        // A budget that has delayed nothing has no effect, so replicas get the same state without it.
        ReplicationStep applied =
                step.delivery() == null || state.memoryAccount().delivery().hasThrottled()
                        ? step
                        : step.withoutDelivery();

        if (!senders.hasDeparted(batch.sender().node())) {
            senders.put(
                    batch.sender(), new BatchRetryCache.LastBatch(batch.sequence(), applied, result.forRetryCache()));
        }
        mutating = false;
        return new BatchRetryCache.LastBatch(batch.sequence(), applied, result);
    }

    /**
     * Writes a snapshot of the whole state, prefixed with its format version.
     *
     * @throws IllegalStateException if an earlier batch failed midway
     */
    public void write(ByteWriter out) {
        checkNotCorrupt();
        if (format < FormatVersion.OLDEST) {
            throw new IllegalStateException("a bucket of format version " + format + " must be upgraded first");
        }
        version.write(out.u8(format));
        BucketSnapshot.write(state, senders, out.i64(owner), format);
        calibrate(out.size());
    }

    /** Adjusts {@link #snapshotCapacity}. The margin saves a copy if the bucket grows faster than the estimate. */
    private void calibrate(long snapshotBytes) {
        overestimatedBytes = Math.max(0, estimateSnapshot() - snapshotBytes - snapshotBytes / 8);
    }

    /**
     * Returns a snapshot in a new buffer. The buffer is presized, because growing it would copy a large bucket several
     * times.
     *
     * @throws IllegalStateException if an earlier batch failed midway
     */
    public ByteWriter serialize() {
        long estimate = Math.min(statistics().bytes(), Integer.MAX_VALUE / 2);
        ByteWriter out = new ByteWriter((int) Math.max(WRITTEN_BYTES_MIN, estimate));
        write(out);
        return out;
    }

    /**
     * Returns a snapshot without copying medium and large payloads. The result stays valid when the bucket changes.
     *
     * @throws IllegalStateException if an earlier batch failed midway
     */
    public SplicedBytes snapshot() {
        return snapshot(new PayloadReferences());
    }

    /** Like {@link #snapshot()}, but the given references decide which payloads are written. */
    public SplicedBytes snapshot(PayloadReferences references) {
        SplicedBytes bytes = SplicedBytes.forSnapshot(snapshotCapacity(), references);
        write(bytes.writer());
        return bytes;
    }

    /** Estimates the size of a snapshot without the payloads that it points to. */
    public int snapshotCapacity() {
        long estimate = estimateSnapshot();
        // The correction is outdated if the bucket has shrunk.
        long corrected = Math.max(estimate / 3, estimate - overestimatedBytes);
        return (int) Math.max(WRITTEN_BYTES_MIN, Math.min(corrected, Integer.MAX_VALUE / 2));
    }

    private long estimateSnapshot() {
        BucketStatistics counts = statistics();
        long items = 2L * counts.sessions().all()
                + counts.subscriptions().plain()
                + counts.retained().messages()
                + counts.delayed();
        long medium =
                state.memoryAccount().mediumPayloadBytes() - state.retained().encodedBytesMax();
        long spliced = largePayloadBytes() + Math.max(0, medium);
        return state.memoryAccount().bytes() - spliced - HEAP_ONLY_BYTES * items;
    }

    /** Returns the estimated size, in which each large payload counts once. The call does not allocate. */
    public long distinctBytes() {
        return state.memoryAccount().bytes() - savedBytes() - duplicateBytes();
    }

    /** Returns the memory that encoded sessions and retained messages save. The statistics already exclude it. */
    public long savedBytes() {
        return state.savedBytes();
    }

    /** Sets how many items this replica keeps decoded from now on. Tests vary it to prove that it changes no state. */
    public void keepDecoded(int items) {
        state.memoryAccount().setDecodedMax(items);
    }

    /** Returns how many of {@link BucketStatistics#bytes} are large payloads. */
    public long largePayloadBytes() {
        return state.memoryAccount().payloads().totalBytes();
    }

    /** Returns how many of {@link BucketStatistics#bytes} are large payloads that this bucket counts more than once. */
    public long duplicateBytes() {
        return largePayloadBytes() - distinctPayloadBytes();
    }

    /** Returns the size of the large payloads, with each counted once. */
    public long distinctPayloadBytes() {
        return state.memoryAccount().payloads().distinctBytes();
    }

    /**
     * Reports this bucket's large payloads to the account, now and whenever they change. Replaces an earlier account.
     */
    public void accountTo(PayloadAccount account) {
        state.memoryAccount().accountTo(account);
    }

    /** Returns whether this bucket reports to the account. */
    public boolean isAccountedTo(PayloadAccount account) {
        return state.memoryAccount().isAccountedTo(account);
    }

    /**
     * Restores a bucket from a snapshot of any release, and {@linkplain #upgrade upgrades} it.
     *
     * @throws UnknownFormatException if the snapshot's format is newer than this release supports
     */
    public static Bucket restore(ByteReader in, BucketLimits limits) {
        Bucket bucket = restoreForReplay(in, limits);
        bucket.upgrade();
        return bucket;
    }

    /**
     * Raises an older format to {@link FormatVersion#OLDEST}, and returns whether the format was older. The change is the
     * one that the first batch at that format would make. A replica that is upgraded therefore stays equal to one that is
     * not, and a recovery gives the same state whether it finds a snapshot
     * from before or after the upgrade.
     */
    public boolean upgrade() {
        return upgradeTo(FormatVersion.OLDEST);
    }

    /** Like {@link #upgrade}, for a bucket that no replica of an older format continues, such as one from a backup file. */
    public boolean upgradeTo(int newer) {
        if (format >= newer) {
            return false;
        }
        format = newer;
        state.setFormat(format);
        return true;
    }

    /**
     * Restores a bucket in the format of its snapshot, so that the log can be replayed by the rules of its release. Call
     * {@link #upgrade} afterwards.
     *
     * @throws UnknownFormatException if the snapshot's format is newer than this release supports
     */
    public static Bucket restoreForReplay(ByteReader in, BucketLimits limits) {
        int remaining = in.remaining();
        SnapshotHeader header = SnapshotHeader.read(in);
        Bucket bucket = new Bucket(limits);
        bucket.format = header.format();
        bucket.version = header.version().version();
        bucket.owner = header.version().owner();
        bucket.state.setTime(header.timeMillis());
        BucketSnapshot.read(bucket.state, bucket.senders, in, header.layout());
        bucket.calibrate(remaining - in.remaining());
        return bucket;
    }

    /**
     * Returns the bucket with which a partition resumes if batches after this state may be lost. Other buckets and shards
     * still have the deduplication ids of those batches, and would drop new messages that reuse them [exactly once].
     * Only the epochs depend on this copy: the skip of each generation
     * covers a short loss, but not that of a whole bucket.
     *
     * <p>The copy has the same version, so a newer replica still replaces it. Its {@link #owner} is a placeholder, so
     * that no log or backup continues it from the original state.
     *
     * @param nowMillis the cluster time
     */
    public Bucket copyAfterLoss(long nowMillis) {
        ByteWriter out = serialize();
        Bucket copy = restore(new ByteReader(out.array(), 0, out.size()), limits);
        long unused = TimeScale.EPOCH.numberAt(Math.max(nowMillis, timeMillis() + 1));
        SessionTable sessions = copy.state.sessions();
        // A change of the partition count may have multiplied the epochs beyond the time.
        sessions.skipEpochsTo(Math.max(unused, sessions.lastEpoch() + EPOCH_SKIP_MIN));
        copy.owner = owner + unused;
        sessions.doubtAllQos2States(timeMillis());
        return copy;
    }

    /** Returns the administrative records, for the summary of a backup file. */
    public AdminRecordIndex adminRecords() {
        return state.retained().admin();
    }

    /** Returns the state, for a {@link Redistribution}. */
    public BucketState state() {
        return state;
    }

    /** Sets the version and format of an empty bucket, which a {@link Redistribution} then fills. */
    void continueFrom(BucketVersion earlier, int earlierFormat) {
        format = earlierFormat;
        state.memoryAccount().setFormat(format);
        version = earlier;
    }

    /** Returns the cluster time of the last batch, which never decreases. */
    public long timeMillis() {
        return state.timeMillis();
    }

    /**
     * Returns the cluster time at which the next {@link Command.Tick} has work to do: 0 for immediately, or
     * {@link io.covey.protocol.Message#NEVER} if nothing is scheduled. Later batches can move it earlier.
     */
    public long tickDueMillis() {
        return state.tickDueMillis(timeMillis() - lastWorkMillis >= QUIET_MILLIS && lastWorkMillis != 0);
    }

    /** Returns the time at which this replica, as the owner, last applied a batch that was not routine, or 0. */
    public long lastWorkMillis() {
        return lastWorkMillis;
    }

    /** Returns this replica's statistics for metrics. They are maintained incrementally, so the call is cheap. */
    public BucketStatistics statistics() {
        return state.statistics();
    }

    /** Returns how much of the node's {@code DeliveryBudget} this replica uses. */
    public long deliveryBytes() {
        return state.memoryAccount().delivery().bytes();
    }

    /** Returns the part of {@link #largePayloadBytes} that is not in queues. */
    public long statePayloadBytes() {
        return state.memoryAccount().statePayloadBytes();
    }

    /** Returns how much this bucket uses of a share. */
    public long bytesOf(MemoryShare share) {
        return switch (share) {
            case RETAINED ->
                state.retained().bytes()
                        - state.retained().savedBytes()
                        - state.retained().admin().bytes();
            case DELAYED -> state.delayed().bytes();
            case SUBSCRIPTIONS ->
                Math.min(
                        sessionBytes(),
                        state.index().excessBytes() + state.groups().current().excessBytes());
            case SESSIONS -> sessionBytes() - bytesOf(MemoryShare.SUBSCRIPTIONS);
        };
    }

    private long sessionBytes() {
        return Math.max(
                0,
                state.memoryAccount().stateBytes()
                        - savedBytes()
                        - bytesOf(MemoryShare.RETAINED)
                        - bytesOf(MemoryShare.DELAYED));
    }

    /** Returns the part of {@link #deliveryBytes} whose consumers have acknowledged nothing for a few seconds. */
    public long stalledDeliveryBytes() {
        return state.memoryAccount().delivery().stalledBytes();
    }

    /** Returns the size of all messages in flight. A message counts once for each session. */
    public long inFlightBytes() {
        return state.memoryAccount().delivery().inFlightBytes();
    }

    /** Returns whether the {@code DeliveryBudget} has delayed a message since the last batch began. */
    public boolean isDeliveryThrottled() {
        return state.memoryAccount().delivery().hasThrottled();
    }

    /** Returns the description of this replica's messages on disk. */
    public SpillPlanner spilled() {
        return spilled;
    }

    /**
     * Returns the chunks that the last batch has moved out of memory, shared ones first. The caller must store them. A
     * second call returns nothing.
     */
    public List<Chunk> takeChunks() {
        List<Chunk> taken = chunks;
        chunks = List.of();
        return taken;
    }

    /**
     * Returns a batch number up to which every replica is known to have this replica's batches. Chunks that a later
     * batch has released must not be deleted yet, because that batch may still be discarded.
     */
    public long confirmedNumber() {
        return confirmedNumber;
    }

    /**
     * Returns the publish time of the oldest queued message, or -1 if all queues are empty. Each call scans at most
     * 4,096 sessions, so a larger bucket needs several calls to find a message.
     */
    public long oldestQueuedAtMillis() {
        return state.oldestQueuedAtMillis();
    }

    /**
     * Returns whether any session exceeds this node's limits, which happens after an operator lowers them.
     * {@link MaintenanceCommand.EnforceLimits} drops the excess. Scans every session.
     *
     * @param active the node's active limits, or null for those that the bucket was created with
     */
    public boolean exceedsLimits(@Nullable BucketLimits active, long expirySecondsMax) {
        return state.exceedsLimits((active == null ? limits : active).forTrimming(), expirySecondsMax);
    }

    /**
     * Returns and resets the counts of messages evicted from offline sessions because of memory pressure or lowered
     * limits.
     */
    public OfflineDropCounts takeEvictionCounts() {
        return state.takeEvictionCounts();
    }

    /**
     * Returns what the last batch that this replica applied as the owner has dropped. A second call returns nothing.
     */
    public List<DropReport> takeDrops() {
        return state.memoryAccount().drops().take();
    }

    /** Returns the last drops of a failed owner by cause, after this replica's first batch as the owner. Only once. */
    public List<DropReport> takeInheritedDrops() {
        return state.memoryAccount().drops().takeInherited();
    }

    /** Returns a hash of the whole state, which tests use to compare replicas. */
    public long digest() {
        ByteWriter out = new ByteWriter(1 << 12);
        write(out);
        long digest = 0xCBF2_9CE4_8422_2325L;
        byte[] bytes = out.array();
        for (int i = 0; i < out.size(); i++) {
            digest = (digest ^ bytes[i] & 0xFF) * 0x100_0000_01B3L;
        }
        return digest;
    }
}
