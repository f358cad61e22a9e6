package io.covey.local;

import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.control.EventLoop;
import io.covey.control.MembershipView;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.chunk.ChunkSupplier;
import io.covey.storage.format.PayloadPool;
import io.covey.storage.log.BucketJournal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The buckets of a standalone node. One thread applies all batches by the same rules as in a cluster, but without
 * backups. Each iteration applies the waiting batches, writes them to the journal as a group commit, and then replies
 * [write-ahead logging].
 */
public final class LocalBuckets implements AutoCloseable {
    /** The maximum number of queued batches. Further batches get an unknown outcome, and their lanes retry them. */
    static final int WAITING_MAX = 8192;

    /** The maximum number of batches per group commit. */
    private static final int GROUP_COMMIT_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger(LocalBuckets.class);

    private static final int ENCODED_BYTES = 16 << 10;

    private final Bucket[] buckets;
    private final BucketJournal journal;
    private final BucketMemoryTracker load;
    private final QueueSpill spill;
    private final BackupSnapshots snapshots;
    private final LongSupplier clusterMillis;
    private final HaltSwitch haltSwitch;
    private final BlockingQueue<Task> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private final Semaphore woken = new Semaphore(0);
    private final MembershipTracker incarnations = new MembershipTracker();

    /** The buffer for serializing batches. Confined to the bucket thread. */
    private final SplicedBytes encoded = new SplicedBytes(ENCODED_BYTES);

    private final Thread thread = new Thread(this::run, "covey-buckets");
    private volatile long incarnation;
    private volatile int format = FormatVersion.NEWEST;
    private volatile boolean closed;

    /** A task queued for the bucket thread. */
    sealed interface Task {}

    /** A batch to apply, with the callback for its result. */
    record ApplyTask(LocalBucketGateway gateway, int partition, Batch batch, BucketGateway.BatchCallback answer)
            implements Task {}

    /** A read-only access to a bucket. */
    private record ReadTask(int partition, Consumer<Bucket> reader) implements Task {}

    private final class StandaloneHost implements SpillHost {
        @Override
        public <T> CompletableFuture<T> onReplica(int partition, ReplicaTask<T> task) {
            return read(partition, bucket -> task.apply(new Replica(bucket, true)));
        }

        @Override
        public List<ChunkSupplier> peers(int partition) {
            return List.of();
        }

        @Override
        public boolean maySpill() {
            return true;
        }
    }

    /**
     * Creates empty in-memory buckets and starts their thread.
     *
     * @param load receives the buckets' memory use
     * @param clusterMillis supplies the node's time in epoch milliseconds
     */
    public LocalBuckets(
            int partitionCount,
            BucketLimits limits,
            BucketMemoryTracker load,
            LongSupplier clusterMillis,
            HaltSwitch haltSwitch) {
        this(emptyBuckets(partitionCount, limits), BucketJournal.NONE, load, clusterMillis, haltSwitch);
    }

    /**
     * Takes ownership of recovered buckets and starts their thread.
     *
     * @param buckets one per partition; the caller must not use them afterwards
     * @param journal stores each batch before it is confirmed
     * @param load receives the buckets' memory use
     */
    public LocalBuckets(
            List<Bucket> buckets,
            BucketJournal journal,
            BucketMemoryTracker load,
            LongSupplier clusterMillis,
            HaltSwitch haltSwitch) {
        this(buckets, journal, SpillSettings.OFF, load, clusterMillis, haltSwitch);
    }

    /** Takes ownership of recovered buckets, which spill long queues to the journal's disk, and starts their thread. */
    public LocalBuckets(
            List<Bucket> buckets,
            BucketJournal journal,
            SpillSettings spillSettings,
            BucketMemoryTracker load,
            LongSupplier clusterMillis,
            HaltSwitch haltSwitch) {
        this.spill = new QueueSpill(spillSettings, buckets.size(), journal, load, new StandaloneHost());
        this.buckets = buckets.toArray(new Bucket[0]);
        this.journal = journal;
        this.snapshots =
                new BackupSnapshots(new StandaloneHost(), spill.store(), journal.directory(), partition -> true);
        this.load = load;
        this.clusterMillis = clusterMillis;
        this.haltSwitch = haltSwitch;
        // Every node that the buckets reference is an incarnation from an earlier process, so mark them all as
        // departed.
        long[] earlier = buckets.stream()
                .flatMapToLong(bucket -> Arrays.stream(bucket.nodes()))
                .distinct()
                .toArray();
        if (earlier.length > 0) {
            incarnations.update(Arrays.stream(earlier).boxed().toList());
        }

        thread.setDaemon(true);
        thread.start();
    }

    private static List<Bucket> emptyBuckets(int count, BucketLimits limits) {
        List<Bucket> empty = new ArrayList<>();
        for (int partition = 0; partition < count; partition++) {
            empty.add(new Bucket(limits));
        }
        return empty;
    }

    /** Sets the {@link FormatVersion} to write. Call it before {@link #begin}. */
    public void setFormat(int version) {
        format = version;
    }

    /** Starts a new incarnation of the node. The buckets then reject batches from earlier incarnations. */
    public MembershipView begin(long nodeIncarnation) {
        incarnation = nodeIncarnation;
        return incarnations.update(List.of(nodeIncarnation), format);
    }

    /** Returns the gateway for one shard. Results are delivered on the given event loop. */
    public BucketGateway gateway(EventLoop loop) {
        return new LocalBucketGateway(this, loop);
    }

    /** Returns all partitions, since a standalone node owns every one. */
    public int[] ownedPartitions() {
        int[] all = new int[buckets.length];
        for (int partition = 0; partition < all.length; partition++) {
            all[partition] = partition;
        }
        return all;
    }

    /** Applies the queued batches and stops the thread, blocking for at most {@code millisMax}. */
    public void close(long millisMax) {
        spill.close();
        snapshots.close();
        closed = true;
        wake();
        try {
            thread.join(Math.max(1, millisMax));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        close(5_000);
    }

    public QueueSpill spill() {
        return spill;
    }

    public BackupSnapshots snapshots() {
        return snapshots;
    }

    BucketMemoryTracker load() {
        return load;
    }

    int partitionCount() {
        return buckets.length;
    }

    /**
     * Queues a batch without waking the thread (see {@link #wake}). Returns false if the queue is full or the thread is
     * stopping.
     */
    boolean offer(ApplyTask work) {
        return !closed && waiting.offer(work);
    }

    /** Wakes the bucket thread. */
    void wake() {
        if (woken.availablePermits() == 0) {
            woken.release();
        }
    }

    /** Runs the reader on the bucket thread. No batches are applied while it runs. */
    public <T> CompletableFuture<T> read(int partition, Function<Bucket, T> reader) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        ReadTask read =
                new ReadTask(partition, bucket -> answer.completeAsync(() -> reader.apply(bucket), Runnable::run));
        if (closed || !waiting.offer(read)) {
            answer.completeExceptionally(new IllegalStateException("the bucket thread is overloaded or has stopped"));
        }
        wake();
        return answer;
    }

    /** Returns the digest of a bucket, for tests. Call it only while no batch is in flight. */
    long digest(int partition) {
        return buckets[partition].digest();
    }

    private void run() {
        List<Task> turn = new ArrayList<>(GROUP_COMMIT_MAX);
        List<ApplyTask> batches = new ArrayList<>(GROUP_COMMIT_MAX);
        while (!closed || !waiting.isEmpty()) {
            if (waiting.drainTo(turn, GROUP_COMMIT_MAX) == 0) {
                woken.acquireUninterruptibly();
                continue;
            }
            for (Task task : turn) {
                if (task instanceof ReadTask read) {
                    read.reader.accept(buckets[read.partition]);
                } else {
                    batches.add((ApplyTask) task);
                }
            }
            work(batches);
            turn.clear();
            batches.clear();
        }
    }

    private void work(List<ApplyTask> turn) {
        for (ApplyTask work : turn) {
            @Nullable BatchOutcome outcome;
            try {
                outcome = apply(work);
            } catch (RuntimeException | Error failure) {
                LOG.error(
                        "internal error while applying a batch, halting the node; partition={}",
                        work.partition,
                        failure);
                haltSwitch.halt("bucket " + work.partition + " failed while applying a batch", failure);
                return;
            }
            boolean mustSync = outcome instanceof BatchOutcome.Applied applied && journal.mustSync(applied.syncNeed());
            work.gateway.add(work.answer, outcome, mustSync);
        }
        boolean written = journal.flush();
        for (ApplyTask work : turn) {
            work.gateway.endTurn(written, journal);
        }
    }

    /** Applies a batch. Returns null if the journal cannot store it, in which case its lane must retry. */
    private @Nullable BatchOutcome apply(ApplyTask work) {
        if (snapshots.isPaused(work.partition)) {
            return new BatchOutcome.Rejected(BatchRejection.BACKUP_PAUSE);
        }
        Bucket bucket = buckets[work.partition];
        if (!journal.isWritable(work.partition, bucket) || spill.mustPostpone(work.partition, bucket, work.batch)) {
            return null;
        }
        // A load from disk must find the payload that other buckets still hold, or the node would count it twice.
        work.batch.largePayloads().forEach(PayloadPool::register);
        long self = incarnation;
        ApplyContext context = new ApplyContext(
                self,
                ApplyContext.STANDALONE_TERM,
                true,
                node -> node == self,
                clusterMillis.getAsLong(),
                load.pressure(work.batch),
                load.observer(),
                null,
                load.limits(work.partition),
                load.delivery().budget(work.partition),
                format);
        if (work.batch.isRead()) {
            return bucket.apply(work.batch, context);
        }
        ApplyContext spilling = spill.withSpill(context, work.partition, bucket, work.batch);
        long startNanos = System.nanoTime();
        BatchOutcome outcome = bucket.apply(work.batch, spilling);
        journal.addReplayCost(work.partition, System.nanoTime() - startNanos);
        load.applied(work.partition, bucket);
        boolean stored = !(outcome instanceof BatchOutcome.Applied applied)
                || !journal.isEnabled()
                || appendToJournal(work, bucket, applied.step());
        spill.applied(work.partition, bucket, work.batch, true);
        return stored ? outcome : null;
    }

    private boolean appendToJournal(ApplyTask work, Bucket bucket, ReplicationStep step) {
        ByteWriter out = encoded.writer();
        BatchCodec.write(work.batch.at(step.timeOf(work.batch)).forLog(), out);
        boolean kept = encoded.splicedBytes() == 0
                ? journal.appendBatch(work.partition, bucket, step, out.array(), out.size())
                : journal.appendLargeBatch(work.partition, bucket, step, encoded);
        encoded.clear();
        return kept;
    }
}
