package io.covey.broker;

import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.Redistribution;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.batch.SyncNeed;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkSource;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.spill.ChunkRouter;
import io.covey.bucket.spill.SpillPlanner;
import io.covey.protocol.ByteReader;
import io.covey.protocol.PayloadReader;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Real buckets, each with an owner's and a backup's replica, behind gateways in virtual time whose faults a test writes. */
public final class TestBuckets {
    static final int LATENCY_MICROS = 300;

    private final VirtualTime time;
    private final List<Bucket> owners = new ArrayList<>();
    private final List<Bucket> backups = new ArrayList<>();
    private final List<Runnable> held = new ArrayList<>();

    /** Nodes that are members. */
    public final Set<Long> members = new HashSet<>();
    /** The time that a request takes to its bucket, and a response back. */
    public long latencyMicros = LATENCY_MICROS;
    /** Every submission, in order. */
    public final List<Submission> submissions = new ArrayList<>();
    /** Decides about each submission; null lets it pass. */
    public Script script = submission -> Fault.NONE;

    /** If set, replaces the commands of each submission. */
    public @Nullable UnaryOperator<Command> rewrite;

    /** The limits that replace those of the constructor, or null. */
    public @Nullable BucketLimits limits;

    /** The memory pressure of the owners. */
    public MemoryPressure pressure = MemoryPressure.ALL;

    /** The owners' decision for each batch. */
    public @Nullable Spill spill;
    /** The chunks that each partition's owner has written. */
    public final List<List<Chunk>> chunks = new ArrayList<>();

    /** If set, collects the drops of all batches. */
    public @Nullable List<DropReport> drops;

    /** Whether results lose the messages of their loans, so that shards see a gap. */
    public boolean losesLoans;

    /** The listeners of the batches that wait for a sync, in order; null if none has to. */
    public @Nullable List<Consumer<Boolean>> syncs;

    /** The delivery budget of each owner, or null for none. */
    public @Nullable DeliveryBudget delivery;

    /** The format version that the owners know. */
    int format = FormatVersion.NEWEST;

    /** One attempt of a batch. */
    public record Submission(int partition, Batch batch) {
        public boolean has(Class<? extends Command> kind) {
            return batch.commands().stream().anyMatch(kind::isInstance);
        }
    }

    public interface Script {
        Fault fault(Submission submission);
    }

    public enum Fault {
        NONE,
        /** It never reaches the owner. */
        REQUEST_LOST,
        /** It is applied, and the sender does not hear of it. */
        ANSWER_LOST,
        /** It is applied; the answer waits for {@link #release}. */
        ANSWER_HELD,
        REFUSED,
        /** The bucket has forgotten the sender. */
        GAP
    }

    public TestBuckets(VirtualTime time, int partitions, BucketLimits limits) {
        this.time = time;
        for (int partition = 0; partition < partitions; partition++) {
            owners.add(new Bucket(limits));
            backups.add(new Bucket(limits));
            chunks.add(new ArrayList<>());
        }
    }

    /** A shard's way to the buckets. */
    public BucketGateway gateway() {
        return new BucketGateway() {
            @Override
            public int partitionCount() {
                return owners.size();
            }

            @Override
            public void submit(int partition, Batch batch, BatchCallback answer) {
                Submission submission = new Submission(
                        partition,
                        rewrite == null
                                ? batch
                                : new Batch(
                                        batch.sender(),
                                        batch.sequence(),
                                        batch.timeMillis(),
                                        batch.commands().stream().map(rewrite).toList()));
                submissions.add(submission);
                time.after(latencyMicros, () -> arrive(submission, script.fault(submission), answer));
            }
        };
    }

    private void arrive(Submission submission, Fault fault, BucketGateway.BatchCallback answer) {
        switch (fault) {
            case REQUEST_LOST -> answer(() -> answer.unknown("request lost"));
            case REFUSED -> answer(() -> answer.refused(BatchRejection.REPLICAS_MISSING));
            case GAP -> answer(() -> answer.refused(BatchRejection.SEQUENCE_GAP));
            case ANSWER_LOST -> {
                apply(submission);
                answer(() -> answer.unknown("answer lost"));
            }
            case ANSWER_HELD -> {
                BatchOutcome outcome = apply(submission);
                held.add(() -> give(outcome, answer));
            }
            case NONE -> {
                BatchOutcome outcome = apply(submission);
                answer(() -> give(outcome, answer));
            }
        }
    }

    private void answer(Runnable action) {
        time.after(latencyMicros, action);
    }

    private void give(BatchOutcome outcome, BucketGateway.BatchCallback answer) {
        if (syncs != null && outcome instanceof BatchOutcome.Applied applied && applied.syncNeed() != SyncNeed.NONE) {
            syncs.add(answer.written(applied.result()));
        } else if (outcome instanceof BatchOutcome.Applied applied) {
            answer.confirmed(losesLoans ? withoutLentMessages(applied.result()) : applied.result());
        } else if (outcome instanceof BatchOutcome.Read read) {
            answer.confirmed(read.result());
        } else if (outcome instanceof BatchOutcome.Rejected refused) {
            answer.refused(refused.rejection());
        }
    }

    private static BatchResult withoutLentMessages(BatchResult result) {
        List<LoanGrant> reminders = result.loans().stream()
                .map(grant -> new LoanGrant(
                        grant.shard(),
                        grant.feed(),
                        grant.nextSequence(),
                        grant.nextSequence(),
                        grant.flags(),
                        List.of(),
                        new int[0],
                        grant.waitsFor(),
                        grant.retries()))
                .toList();
        return new BatchResult(result.results(), result.routes(), result.outbox(), reminders);
    }

    private BatchOutcome apply(Submission submission) {
        ApplyContext standing = new ApplyContext(
                1,
                ApplyContext.STANDALONE_TERM,
                true,
                members::contains,
                time.loop().clusterMillis(),
                pressure,
                null,
                spill,
                limits,
                delivery,
                format);
        BatchOutcome outcome = owners.get(submission.partition).apply(submission.batch, standing);
        chunks.get(submission.partition).addAll(owner(submission.partition).takeChunks());
        if (drops != null) {
            drops.addAll(owner(submission.partition).takeDrops());
        }
        if (outcome instanceof BatchOutcome.Applied applied
                && !backups.get(submission.partition).replicate(submission.batch, applied.step())) {
            throw new AssertionError("the backup differs");
        }
        return outcome;
    }

    /** Applies a node's departure as a batch of that node, so that no shard gets the result. */
    void declareDeparted(int partition, long node) {
        List<Command> commands = Collections.nCopies(100, new Command.NodeDeparted(node)); // enough for all slices
        apply(new Submission(
                partition, new Batch(new ShardAddress(node, 9), 1, time.loop().clusterMillis(), commands)));
    }

    /** Gives the answers that were held. */
    public void release() {
        List<Runnable> all = List.copyOf(held);
        held.clear();
        all.forEach(this::answer);
    }

    /** Replaces both replicas of a partition with a snapshot. */
    void restore(int partition, byte[] snapshot) {
        owners.set(partition, Bucket.restore(new ByteReader(snapshot), BucketLimits.DEFAULT));
        backups.set(partition, Bucket.restore(new ByteReader(snapshot), BucketLimits.DEFAULT));
    }

    /** Fills these buckets from a backup of others, whose partition count may differ. */
    void restoreFrom(TestBuckets source) {
        Redistribution change = new Redistribution(source.count(), count());
        boolean sameCount = source.count() == count();
        for (int partition = 0; partition < source.count(); partition++) {
            ChunkRouter router = change.scan(partition, source.copy(partition));
            for (Chunk chunk : source.chunks.get(partition)) {
                (sameCount ? Map.of(partition, chunk) : router.route(chunk))
                        .forEach((target, routed) -> chunks.get(target).add(routed));
            }
        }
        List<List<ByteReader>> fragments =
                Stream.<List<ByteReader>>generate(ArrayList::new).limit(count()).toList();
        for (int partition = 0; partition < source.count() && !sameCount; partition++) {
            change.split(
                    partition,
                    source.copy(partition),
                    (target, bytes) -> fragments.get(target).add(new ByteReader(bytes.toByteArray())));
        }
        for (int partition = 0; partition < count(); partition++) {
            Bucket bucket = sameCount ? source.copy(partition) : change.merge(partition, fragments.get(partition));
            if (sameCount) {
                change.resume(partition, bucket);
            }
            restore(partition, bucket.serialize().toByteArray());
        }
    }

    /** Reads a partition's routes without a submission. */
    Result.RouteList routes(int partition) {
        Batch read = new Batch(new ShardAddress(Long.MAX_VALUE, 0), 1, 0, List.of(new Command.ReadRoutes()));
        BatchOutcome outcome =
                copy(partition).apply(read, new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 0));
        return (Result.RouteList)
                ((BatchOutcome.Applied) outcome).result().results().get(0);
    }

    private Bucket copy(int partition) {
        return Bucket.restore(new ByteReader(owner(partition).serialize().toByteArray()), BucketLimits.DEFAULT);
    }

    /** Executes the disk reads that a partition requests. */
    List<QueuePart> readSpilled(int partition) {
        ChunkSource disk = (range, bytesMax) -> chunks.get(partition).stream()
                .filter(chunk -> chunk.range().run().equals(range.run())
                        && chunk.range().to() > range.from()
                        && chunk.range().from() < range.to())
                .toList();
        SpillPlanner.Budget budget = new SpillPlanner.Budget(0, 1 << 20, 0);
        owner(partition).spilled().review(budget);
        return owner(partition).spilled().plan(budget).stream()
                .map(read -> Objects.requireNonNull(read.execute(disk, () -> new PayloadReader(Arrays::copyOfRange))))
                .toList();
    }

    public int count() {
        return owners.size();
    }

    public Bucket owner(int partition) {
        return owners.get(partition);
    }

    /** What a partition's owner shows. */
    BucketStatistics figures(int partition) {
        return owners.get(partition).statistics();
    }

    /** Whether owners and backups are equal. */
    public boolean replicasAreEqual() {
        for (int partition = 0; partition < owners.size(); partition++) {
            if (owners.get(partition).digest() != backups.get(partition).digest()) {
                return false;
            }
        }
        return true;
    }

    /** The commands of a kind that were submitted, repeats included. */
    public <C extends Command> List<C> commands(Class<C> kind) {
        List<C> found = new ArrayList<>();
        for (Submission submission : submissions) {
            for (Command command : submission.batch.commands()) {
                if (kind.isInstance(command)) {
                    found.add(kind.cast(command));
                }
            }
        }
        return found;
    }

    /** For assertions about results. */
    static boolean isEmpty(BatchResult result) {
        return result.results().isEmpty();
    }

    /** Replaces the script with one that applies a fault to the batches that have this command. */
    public void inject(Class<? extends Command> command, Fault fault) {
        script = submission -> submission.has(command) ? fault : Fault.NONE;
    }
}
