package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of all client ids and retained topics of one partition: a deterministic state machine that only batches change.
 * Only the partition's thread may use it.
 *
 * <p>Bounds: the {@link BucketLimits} of the partition's owner. All that grows counts towards {@link BucketLimits#bucketBytesMax}, by estimate.
 */
public final class Bucket {
    private static final int WRITTEN_BYTES_MIN = 4 << 10;

    /** A snapshot repeats this many bytes of payloads before it uses back-references, which earlier releases cannot read. */
    private static final long REPEATED_BYTES_MAX = 4 << 20;

    private final BucketLimits limits;
    private final BucketState state;
    private final SenderTable senders;
    private BucketVersion version = BucketVersion.ZERO;

    /** The node that applied the last batch as owner; 0 before the first. */
    private long owner;

    private long timeMillis;

    /** True while a batch changes the state, and for ever after a batch that threw half-way. */
    private boolean mutating;

    /**
     * Creates an empty bucket. Only a cluster that forms for the first time may do so: later, a partition whose bucket is missing must wait for it,
     * since an empty one would lose sessions.
     */
    public Bucket(BucketLimits limits) {
        this.limits = limits;
        senders = new SenderTable();
        state = new BucketState(limits, senders);
    }

    /** The version after the last batch that this replica applied. */
    public BucketVersion version() {
        return version;
    }

    /**
     * The node incarnation that applied the last batch as owner; 0 before the first. Replicas with equal version and equal owner have applied the
     * same batches.
     */
    public long owner() {
        return owner;
    }

    /** The node incarnations that hold connections here, or whose batches are remembered, ascending. */
    public long[] nodes() {
        return state.nodes().toArray();
    }

    /**
     * Applies a batch as the owner, or finds the stored result when the sender repeats its last batch. The generation rises when another node
     * applied the batch before, or this node did so in an earlier term.
     *
     * @throws IllegalStateException when an earlier batch failed half-way: this replica is lost, and its node must halt
     */
    public BatchOutcome apply(Batch batch, ApplyContext applyContext) {
        checkWhole();
        BatchRejection refusal = refusal(batch, applyContext);
        if (refusal != null) {
            return new BatchOutcome.Refused(refusal);
        }
        SenderTable.Last last = senders.last(batch.sender());
        if (last != null && last.sequence() == batch.sequence()) {
            return new BatchOutcome.Applied(repeated(batch, last.result()), last.step());
        }
        // A node that was declared gone must come back as a new incarnation, even if the members list it again.
        if (!isNext(batch, last) || senders.isGone(batch.sender().node())) {
            return new BatchOutcome.Refused(BatchRejection.SEQUENCE_GAP);
        }
        BucketVersion after = version.next(applyContext.self() == owner, applyContext.term());
        // The owner's time counts, not the sender's: a sender with a fast clock would expire messages too early.
        long now = Math.max(timeMillis, applyContext.timeMillis());
        now += now == ReplicationStep.TIME_OF_BATCH ? 1 : 0;
        ReplicationStep step = new ReplicationStep(
                applyContext.self(), owner, version, after, limitsFor(batch), now, applyContext.room());
        state.memoryAccount().watchBy(applyContext.watch());
        state.memoryAccount().drops().start();
        BatchResult result = mutate(batch, step);
        state.memoryAccount().drops().stop();
        state.memoryAccount().watchBy(null); // a backup tells nothing
        return new BatchOutcome.Applied(result, step);
    }

    /**
     * Returns the limits under which the owner applies a batch. The ledger counts a large payload once for each message that has it, such as a retained message
     * queued for many subscribers, although memory and snapshots hold it once. The limit grows by that difference. It travels in the {@link ReplicationStep}, so all
     * replicas decide alike however they share their payloads.
     */
    private BucketLimits limitsFor(Batch batch) {
        PayloadCounts held = state.memoryAccount().payloads();
        if (held.totalBytes() == 0) {
            return limits;
        }
        long extra = duplicateBytes();
        for (byte[] payload : batch.largePayloads()) {
            extra += held.contains(payload) ? payload.length : 0;
        }
        return extra == 0
                ? limits
                : limits.withExtraBucketBytes(Math.min(extra, Long.MAX_VALUE - limits.bucketBytesMax()));
    }

    /**
     * The answer to a repeated batch. The bucket does not remember answers to questions, so they are answered anew. If the sender had to ask in a new batch instead,
     * backups that are behind would get one more step for each that they catch up.
     */
    private BatchResult repeated(Batch batch, BatchResult remembered) {
        List<Result> results = null;
        for (int i = 0; i < batch.commands().size(); i++) {
            Command command = batch.commands().get(i);
            if (Batch.isQuestion(command)) {
                results = results == null ? new ArrayList<>(remembered.results()) : results;
                results.set(i, state.apply(command, timeMillis));
            }
        }
        return results == null ? remembered : new BatchResult(results, remembered.routes(), remembered.outbox());
    }

    private @Nullable BatchRejection refusal(Batch batch, ApplyContext applyContext) {
        long sender = batch.sender().node();
        if (!applyContext.isMember().test(sender)) {
            return BatchRejection.SENDER_NOT_MEMBER;
        }
        if (!applyContext.leaseHeld()) { // [serves while it belongs]
            return BatchRejection.LEASE_LOST;
        }
        return applyContext.replicasPresent() ? null : BatchRejection.REPLICAS_MISSING; // [acknowledged means kept]
    }

    /**
     * Applies a batch as a backup.
     *
     * @return true when this replica has the batch, now or from an earlier call. False when this replica is not at {@code step.before()}, or got the
     *     batch from another owner: it must not confirm the batch, and needs the owner's whole bucket ({@link #restore})
     * @throws IllegalStateException when an earlier batch failed half-way: this replica is lost, and its node must halt
     */
    public boolean replicate(Batch batch, ReplicationStep step) {
        checkWhole();
        SenderTable.Last last = senders.last(batch.sender());
        if (last != null && last.sequence() >= batch.sequence()) {
            // A sender begins a batch when the one before is confirmed, so all earlier ones were. Of the last one the
            // step must be equal: otherwise two owners have applied it after different batches.
            return last.sequence() > batch.sequence() || last.step().equals(step);
        }
        if (!version.equals(step.before())
                || owner != step.ownerBefore()
                || !version.mayBeFollowedBy(step.after(), step.owner() == owner)
                || !isNext(batch, last)) {
            return false;
        }
        mutate(
                batch.forLog(),
                step); // nobody hears a backup's answers to questions, some of which look at all sessions
        state.takeLosses(); // the owner has reported them
        return true;
    }

    private static boolean isNext(Batch batch, SenderTable.@Nullable Last last) {
        return batch.sequence() == (last == null ? 1 : last.sequence() + 1);
    }

    private void checkWhole() {
        if (mutating) {
            throw new IllegalStateException("an earlier batch failed half-way");
        }
    }

    private BatchResult mutate(Batch batch, ReplicationStep step) {
        mutating = true;
        timeMillis = Math.max(timeMillis, step.timeOf(batch));
        state.boundBy(step.limits(), step.room());
        List<Command> commands = batch.commands();
        List<Result> results = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            results.add(state.apply(commands.get(i), timeMillis));
        }
        BatchResult result = state.finishBatch(results);
        owner = step.owner();
        version = step.after();
        if (!senders.isGone(batch.sender().node())) {
            senders.remember(batch.sender(), new SenderTable.Last(batch.sequence(), step, result.remembered()));
        }
        mutating = false;
        return result;
    }

    /**
     * Writes the whole state, after the number of the form in which it is written.
     *
     * @throws IllegalStateException when an earlier batch failed half-way
     */
    public void write(ByteWriter out) {
        checkWhole();
        new SnapshotWriter(out, state.nextSnapshotPass()).write(version, owner, timeMillis, senders, state);
    }

    /**
     * Returns what {@link #write} writes. The buffer begins at about the right size, since growing would copy a large bucket several times.
     *
     * @throws IllegalStateException when an earlier batch failed half-way
     */
    public ByteWriter written() {
        long estimate = Math.min(figures().bytes(), Integer.MAX_VALUE / 2);
        ByteWriter out = new ByteWriter((int) Math.max(WRITTEN_BYTES_MIN, estimate));
        write(out);
        return out;
    }

    /**
     * Returns what {@link #write} writes, without copying large payloads. The result stays valid when the bucket changes.
     *
     * @throws IllegalStateException when an earlier batch failed half-way
     */
    public SplicedBytes snapshot() {
        return snapshot(new PayloadReferences(REPEATED_BYTES_MAX));
    }

    /** Like {@link #snapshot()}, but the given references decide which payloads are written. */
    public SplicedBytes snapshot(PayloadReferences references) {
        long estimate = Math.min(state.memoryAccount().bytes() - largePayloadBytes(), Integer.MAX_VALUE / 2);
        SplicedBytes bytes = new SplicedBytes((int) Math.max(WRITTEN_BYTES_MIN, estimate), references);
        write(bytes.writer());
        if (references.isUsed()) {
            bytes.writer().array()[0] = SnapshotWriter.FORMAT;
        }
        return bytes;
    }

    /** Returns how many of {@link BucketStatistics#bytes} are large payloads. */
    public long largePayloadBytes() {
        return state.memoryAccount().payloads().totalBytes();
    }

    /** Returns how many of {@link BucketStatistics#bytes} are large payloads that this bucket counts more than once. */
    public long duplicateBytes() {
        return largePayloadBytes() - state.memoryAccount().payloads().distinctBytes();
    }

    /** Reports this bucket's large payloads to the account, now and whenever they change. Replaces an earlier account. */
    public void accountTo(PayloadAccount account) {
        state.memoryAccount().accountTo(account);
    }

    /** Returns whether this bucket reports to the account. */
    public boolean isAccountedTo(PayloadAccount account) {
        return state.memoryAccount().isAccountedTo(account);
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws UnknownFormatException when a later release wrote it in a form that this release does not know
     */
    public static Bucket restore(ByteReader in, BucketLimits limits) {
        int format = in.u8();
        if (format < 1 || format > SnapshotWriter.FORMAT) {
            throw new UnknownFormatException("a bucket's snapshot", format, SnapshotWriter.FORMAT);
        }
        Bucket bucket = new Bucket(limits);
        bucket.version = BucketVersion.read(in);
        bucket.owner = in.i64();
        bucket.timeMillis = in.i64();
        new SnapshotReader(in, format).read(bucket.senders, bucket.state, bucket.state.memoryAccount());
        return bucket;
    }

    /** The time of the last batch; it never goes back. */
    public long timeMillis() {
        return timeMillis;
    }

    /**
     * From when on a {@link Command.Tick} has something to do, by the bucket's time; 0 for at once, {@link io.covey.protocol.Message#NEVER} where no time is known.
     * Batches can make it earlier.
     */
    public long tickDueMillis() {
        return state.tickDueMillis();
    }

    /** What this replica holds and has dropped, for metrics. The figures are kept up to date, so that reading them is cheap. */
    public BucketStatistics figures() {
        return state.figures();
    }

    /** When the oldest message in any session's queue was published, or -1 when all queues are empty. Looks at every session. */
    public long oldestQueuedAtMillis() {
        return state.oldestQueuedAtMillis();
    }

    /**
     * Whether some session holds more than this node's limits allow, because an operator has lowered them. {@link MaintenanceCommand.KeepToLimits}
     * drops the rest. Looks at every session.
     */
    public boolean isBeyondLimits(long expirySecondsMax) {
        return state.isBeyond(limits, expirySecondsMax);
    }

    /** The messages that were dropped from queues of clients without a connection since the last call, for want of room or by lowered limits. */
    public OfflineDropCounts takeLosses() {
        return state.takeLosses();
    }

    /** Returns what the last batch that this replica applied as the owner has dropped. A second call returns nothing. */
    public List<Drop> takeDrops() {
        return state.memoryAccount().drops().take();
    }

    /** A hash of the whole state, by which tests compare replicas. */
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
