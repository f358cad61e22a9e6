package io.covey.local;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.share.Shortage;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.ChunkSupplier;
import io.covey.storage.chunk.PartitionChunks;
import io.covey.storage.log.BucketJournal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's long queues on disk. The host of the buckets calls it around each batch, on the partition's thread;
 * the other methods are thread-safe. Its maintenance starts with the first backlog, and its other threads when the first message
 * is on disk, or if the volume is nearly full.
 */
public final class QueueSpill implements AutoCloseable {
    /** A backup accepts this many times the unwritten chunks of an owner, since it cannot postpone a spill. */
    private static final int BACKUP_TOLERANCE = 2;

    /** Appends wait much earlier. This bounds the unwritten chunks that retained messages cause on a full node. */
    private static final int WRITE_THROUGH_TOLERANCE = 3;

    /** A spill copies its messages, so a bucket that waits for the disk stops at this fraction of the node's account. */
    private static final int SPILL_DIVISOR = 8;

    /** A bucket with this much waiting in memory may be near a limit, so the maintenance starts. */
    private static final int WATCHED_BYTES = 4 << 10;

    /** Sinks that keep up still get this fraction of a limit that other queues have filled. */
    private static final int SINK_DIVISOR = 32;

    private static final Logger LOG = LoggerFactory.getLogger(QueueSpill.class);

    private final SpillSettings settings;
    private final SpillHost host;
    private final BucketMemoryTracker load;
    private final ChunkStore store;
    private final List<SpilledPartition> partitions;
    private final SpillPolicy policy;
    private final QueueReader reader;
    private final QueueLoader loader;
    private final boolean hasDisk;
    private final DiskLimit limit;
    private final ReplicaShare share;
    private final DiskBudget budget;
    private final QueueSpaces spaces;
    private final ShortageAnnouncer announcer = new ShortageAnnouncer();
    private final SpillMaintenance maintenance;
    private final ChunkCopier copier;
    private final SpaceReclaimer reclaimer;
    private final Semaphore overBudget = new Semaphore(0);
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean watching;
    private volatile boolean started;
    private volatile boolean closed;
    private volatile boolean full;

    /** Confined to the maintenance thread. */
    private boolean measured;

    private Consumer<Boolean> onFull = now -> {};

    /** The access to the lanes and the peers of one incarnation of the node. */
    public interface Submitter {
        /** @param confirmed runs once the bucket has confirmed the command, unless the incarnation ends first */
        void load(int partition, MaintenanceCommand.LoadSpilled command, Runnable confirmed);

        /** @param done receives whether anything was evicted, unless the incarnation ends first */
        void evict(int partition, SpaceCommand.EvictQueues command, Consumer<Boolean> done);

        /** Announces this node's nearly full limits. */
        void announce(List<Shortage> shortages);
    }

    /** The body of a background thread's loop. */
    private interface Round {
        void run() throws InterruptedException, IOException;
    }

    public QueueSpill(
            SpillSettings settings,
            int partitionCount,
            BucketJournal journal,
            BucketMemoryTracker load,
            SpillHost host) {
        this.settings = settings;
        this.host = host;
        this.load = load;
        ChunkStore chunks = journal.chunks();
        store = chunks == null ? ChunkStore.none(partitionCount) : chunks;
        partitions = IntStream.range(0, partitionCount)
                .mapToObj(partition -> new SpilledPartition(store.of(partition), journal))
                .toList();
        limit = initialLimit(settings, store);
        policy = new SpillPolicy(settings, load, limit, partitionCount);
        reader = new QueueReader(store, host, settings.salvage());
        loader = new QueueLoader(host, policy, load, reader, partitionCount);
        hasDisk = chunks != null;
        budget = new DiskBudget(limit, host::layout);
        share = new ReplicaShare(partitionCount, host, load);
        load.reportTo(share);
        load.measureChunks(store::unwrittenHeapBytes);
        spaces = new QueueSpaces(partitions, limit, load, share, this::isActive);
        maintenance =
                new SpillMaintenance(host, partitions, policy, loader, budget, load, share, spaces, announcer::share);
        copier = new ChunkCopier(store, partitions, reader, settings, limit, host);
        reclaimer = new SpaceReclaimer(store, partitions, settings.maintenanceMillis());
        load.followQueues(this::isActive, maintenance::hasNothingToEvict);
        // One busy partition can write gigabytes of log while compaction waits for the ticks of the idle ones.
        journal.onSnapshotNeeded(partition -> {
            var unused = host.onReplica(partition, replica -> {
                if (replica != null) {
                    journal.offerSnapshot(partition, replica.bucket());
                }
                return true;
            });
        });
    }

    private static DiskLimit initialLimit(SpillSettings settings, ChunkStore store) {
        try {
            return new DiskLimit(settings.diskBytesMax(), settings.volume().measure(), store.fileBytes());
        } catch (IOException failure) {
            throw new IllegalStateException("cannot measure the volume of the queue files: " + failure, failure);
        }
    }

    /** Returns the effective {@code storage.max-size}. */
    public long diskLimit() {
        return limit.bytesMax();
    }

    /**
     * Returns the size of the distinct messages that sinks could hold if all nodes were like this one. Other queues that
     * are not evicted leave them less.
     */
    public long clusterDiskLimit() {
        long bytesMax = limit.bytesMax();
        return (long) (Math.max(bytesMax / SINK_DIVISOR, bytesMax - maintenance.sessionBytes())
                * host.layout().growth(1));
    }

    /** Changes {@code storage.max-size}; 0 selects a share of the volume. Lowering it evicts nothing. */
    public void setDiskLimit(long bytesMax) {
        limit.configure(bytesMax);
    }

    /** Connects the node's current incarnation. */
    public void attach(Submitter current) {
        loader.attach(current);
        announcer.attach(current);
        // The budgets of sinks derive from the limit, so it must recover even if nothing spills.
        if (limit.isSqueezed()
                || IntStream.range(0, partitions.size())
                        .anyMatch(partition -> !store.of(partition).isEmpty())) {
            start();
        }
    }

    /** Returns whether this node moves messages to disk when memory runs low. */
    private boolean isActive() {
        return settings.enabled() && store.state() != ChunkStore.State.UNAVAILABLE && host.maySpill();
    }

    /**
     * Adds the spill, if any, to the context of an owned bucket's next batch. A node that is full only of messages that
     * can spill accepts the batch, and moves its messages to disk with it [spill before rejecting]. The batch cannot wait
     * for memory instead: only batches carry spills, and it would block its lane.
     */
    public ApplyContext withSpill(ApplyContext context, int partition, Bucket bucket, Batch batch) {
        if (writesThrough(batch, context.pressure())) {
            return context.with(SpillPolicy.EVERYTHING, MemoryPressure.ALL);
        }
        Spill spill = decide(partition, bucket);
        return spill == null ? context : context.with(spill);
    }

    private boolean writesThrough(Batch batch, MemoryPressure pressure) {
        return pressure != MemoryPressure.ALL
                && ReplicaShare.hasPublish(batch)
                && isActive()
                && store.state() == ChunkStore.State.READY
                && !store.isFailing()
                && !store.isCongested(WRITE_THROUGH_TOLERANCE)
                && load.fitsAfterSpilling(batch);
    }

    private @Nullable Spill decide(int partition, Bucket bucket) {
        Spill needed = settings.enabled() ? policy.needed(partition, bucket) : null;
        if (needed == null || !isActive()) {
            return null;
        }
        if (store.state() == ChunkStore.State.UNUSED) {
            store.prepare();
        }
        return isBusy() || store.isFailing() ? null : needed;
    }

    private boolean isBusy() {
        return store.state() == ChunkStore.State.UNUSED || store.isCongested(1) || store.exceedsRate();
    }

    /**
     * Returns whether an owner must reject this batch for a retry, because too many messages wait for the disk to
     * catch up. That slows publishers down instead of rejecting their messages.
     */
    public boolean mustPostpone(int partition, Bucket bucket, Batch batch) {

        boolean isShort = load.isShort(partition)
                || policy.exceedsVolumeShare()
                || bucket.spilled().spillableBytes() > load.account().limit() / SPILL_DIVISOR;
        if (!settings.enabled() || !isShort || !isActive() || store.isFailing()) {
            return false;
        }
        if (store.state() == ChunkStore.State.UNUSED) {
            if (policy.needed(partition, bucket) == null && !load.isNearlyFullForMessages()) {
                return false; // only state fills the memory, so the native library is not needed
            }
            store.prepare();
        }
        return isBusy() && batch.hasAppend();
    }

    /** Returns whether a backup may confirm a batch that it has applied. If not, its sender retries and slows down. */
    public boolean mayConfirm(Batch batch, ReplicationStep step) {
        if (!started || store.isFailing()) {
            return true;
        }
        boolean isBehind = store.isCongested(BACKUP_TOLERANCE) || (step.spill() != null && store.exceedsRate());
        return !isBehind || !batch.hasAppend();
    }

    /** Call it after a batch has been applied and passed to the journal. */
    public void applied(int partition, Bucket bucket, Batch batch, boolean owned) {
        share.applied(batch);
        long waiting = bucket.spilled().spillableBytes();
        policy.track(partition, owned ? waiting : 0);
        if (waiting >= WATCHED_BYTES) {
            watchMemory(partition);
        }
        if (!started) {
            if (bucket.spilled().messages() == 0) {
                return;
            }
            start();
        }
        if (partitions.get(partition).track(bucket, owned)) {
            expedite();
        }
        if (owned) {
            loader.poll(partition, bucket);
        }
    }

    private void watchMemory(int partition) {
        if (!watching) {
            watch();
        }
        if (isActive()) {
            return;
        }
        if (load.mayEvict() && !maintenance.hasNothingToEvict() && spaces.isMemoryAlmostFull(partition)) {
            if (announcer.pausePublishers(true)) {
                overBudget.release();
            }
        } else {
            expedite();
        }
    }

    private void expedite() {
        if (overBudget.availablePermits() == 0 && maintenance.isDue()) {
            overBudget.release();
        }
    }

    private synchronized void reportFull() {
        String reason = rejectionReason();
        boolean now = !reason.isEmpty();
        if (now == full) {
            return;
        }
        if (now) {
            LOG.error(
                    "{}, rejecting QoS 1 and 2 messages; bytes={} storage.max-size={}. {}, or shorten the queues",
                    reason,
                    spaces.liveBytes(),
                    budget.bytesMax(),
                    limit.advice());
        } else {
            LOG.info(
                    "queues on disk are below their limit again or may be evicted, accepting messages; bytes={}",
                    spaces.liveBytes());
        }
        full = now;
        onFull.accept(now);
    }

    /** Returns why the queues on this node's disk can take no more messages, or the empty string. */
    public String rejectionReason() {
        if (copier.isVolumeTooSmall()) {
            return "this node's replicas do not fit on its volume";
        }
        if (isVolumeFull()) {
            return "the volume of the queue files is full";
        }
        return maintenance.isFilledBySinks() ? "sinks and dead letters have reached the limit for queues on disk" : "";
    }

    public boolean isVolumeFull() {
        return started && limit.isVolumeFull();
    }

    /** Returns whether a replica needs messages that no reachable node supplies. */
    public boolean lacksSource() {
        return copier.stalled() > 0 && !copier.isOutOfSpace();
    }

    /** Sets the listener for whether new messages must be rejected because of the disk budget. */
    public synchronized void onFull(Consumer<Boolean> listener) {
        onFull = listener;
        listener.accept(full);
    }

    private synchronized void watch() {
        if (watching || closed) {
            return;
        }
        watching = true;
        loop("covey-spill", () -> {
            if (!measured) { // the limit dates from the node's start, and the volume may have been freed since
                measure();
            }
            overBudget.drainPermits();
            boolean evicting;
            try {
                evicting = maintenance.runOnce();
            } finally {
                announcer.pausePublishers(false);
            }
            measure();
            reportFull();
            if (!evicting && overBudget.tryAcquire(settings.maintenanceMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("queues have grown, checking their limits early");
            }
        });
    }

    private synchronized void start() {
        if (started || closed) {
            return;
        }
        watch();
        loop("covey-spill-copy", () -> Thread.sleep(copier.runOnce() ? 0 : settings.maintenanceMillis() / 2));
        loop("covey-spill-compact", () -> {
            reclaimer.runOnce();
            Thread.sleep(settings.maintenanceMillis());
        });
        started = true;
    }

    private void measure() throws IOException {
        reclaimer.measure();
        QueueVolume.Space space = settings.volume().measure();
        limit.measured(space, reclaimer.fileBytes());
        // Snapshots also hold messages for a while, and state is larger in memory, so the smaller size is the better
        // one.
        limit.leaveSpaceFor(load.reserve().ownPart(Math.min(space.snapshotBytes(), load.stateBytes())));
        measured = true;
    }

    private void loop(String name, Round round) {
        Thread thread = daemon(() -> repeat(round), name);
        threads.add(thread);
        thread.start();
    }

    private void repeat(Round round) {
        try {
            while (!closed) {
                try {
                    round.run();
                } catch (IOException | RuntimeException | Error failure) {
                    if (!closed) {
                        LOG.error("background work on queue files failed, retrying", failure);
                    }
                    Thread.sleep(settings.maintenanceMillis());
                }
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns whether all the bucket's spilled messages are durable on this node. Runs on the partition's thread. */
    public boolean hasStored(int partition, Bucket bucket) {
        PartitionChunks chunks = store.of(partition);
        return bucket.spilled().messages() == 0
                || chunks.lacking(bucket.spilled().referenced()).isEmpty() && chunks.areCopiesWritten();
    }

    /** Returns this node's chunks. */
    public ChunkStore store() {
        return store;
    }

    /** Returns this node's disk, followed by the other nodes. */
    public List<ChunkSupplier> suppliers(int partition) {
        return reader.suppliers(partition);
    }

    /** Returns the statistics. The counts of missing messages can be a few seconds old. */
    public SpillStatistics statistics() {
        return new SpillStatistics(
                partitions.stream().mapToLong(SpilledPartition::ownedMessages).sum(),
                spaces.liveBytes(),
                hasDisk ? limit.bytesMax() : 0,
                hasDisk ? limit.warningBytes(host.layout()) : 0,
                reclaimer.fileBytes(),
                budget.secondsUntilFull(),
                partitions.stream().mapToLong(SpilledPartition::missingMessages).sum(),
                (int) partitions.stream()
                        .filter(each -> each.missingMessages() > 0)
                        .count(),
                copier.stalled(),
                budget.largest(),
                maintenance.forecasts());
    }

    /** Makes the statistics about missing messages current. Blocks on the partition threads; false on timeout. */
    public boolean refresh() throws InterruptedException {
        boolean current = maintenance.compareAll();
        if (statistics().missingMessages() > 0) {
            start();
        }
        return current;
    }

    /** Returns what this node holds and could hold, as of the last {@link #refresh} or maintenance round. */
    public NodeCapacity capacity() {
        SpillStatistics now = statistics();
        if (!isActive() && now.bytes() == 0) {
            return new NodeCapacity(
                    load.bytes(), load.bytesMax(), NodeCapacity.MEMORY_LIMIT, now.missingMessages(), copyState(now));
        }
        long bytesMax = limit.capacityBytes();
        String name = bytesMax < now.bytesMax() ? "the free space of its volume" : "storage.max-size";
        return new NodeCapacity(now.bytes(), bytesMax, name, now.missingMessages(), copyState(now));
    }

    private NodeCapacity.Copy copyState(SpillStatistics now) {
        if (now.missingMessages() == 0) {
            return NodeCapacity.Copy.COMPLETE;
        }
        if (copier.isOutOfSpace()) {
            return NodeCapacity.Copy.OUT_OF_SPACE;
        }
        if (host.awaitsRestart()) {
            return NodeCapacity.Copy.DELAYED;
        }
        return now.stalledPartitions() >= now.incompletePartitions()
                ? NodeCapacity.Copy.STALLED
                : NodeCapacity.Copy.RUNNING;
    }

    /** Returns how many bytes this node has copied from other nodes. */
    public long copiedBytes() {
        return copier.copiedBytes();
    }

    /** Returns the limit that applies if {@code storage.max-size} is 0. */
    public long automaticBytesMax() {
        return limit.automaticBytesMax();
    }

    /** Returns how many reads have found their messages unavailable. */
    public long failedReads() {
        return reader.failures();
    }

    /** Stops the threads. One that is compacting ends when the store is closed. */
    @Override
    public void close() {
        List<Thread> running;
        synchronized (this) {
            closed = true;
            running = List.copyOf(threads);
        }
        loader.close();
        running.forEach(Thread::interrupt);
    }
}
