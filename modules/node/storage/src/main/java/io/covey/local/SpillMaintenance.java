package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.share.BlockForecast;
import io.covey.bucket.share.Shortage;
import io.covey.bucket.share.SpaceUse;
import io.covey.bucket.spill.SpillPlanner;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic work on this node's queues: finds expired messages, deletes garbage, and enforces the limits
 * of {@link QueueSpaces}. A backup does that too, because it may be fuller than the owner. Confined to one thread.
 */
final class SpillMaintenance {

    /** How long eviction may delay the other work. */
    private static final long EVICTION_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** The next round starts early when this fraction of the least free space is gone. */
    private static final int FREE_DIVISOR = 8;

    /** The least growth that starts a round early, as a fraction of a limit. */
    private static final int STEP_DIVISOR = 256;

    /** Each eviction from memory pauses the publishers, so it frees more than one from disk. */
    private static final int MEMORY_EVICT_TO_PERCENT = 80;

    private static final Logger LOG = LoggerFactory.getLogger(SpillMaintenance.class);

    private final SpillHost host;
    private final List<SpilledPartition> partitions;
    private final SpillPolicy policy;
    private final QueueLoader loader;
    private final DiskBudget budget;
    private final BucketMemoryTracker load;
    private final ReplicaShare share;
    private final QueueSpaces spaces;
    private final QueueScanner scanner;
    private final ShortageMonitor monitor;
    private final Consumer<List<Shortage>> shortages;
    private final EvictionAllowance allowance = new EvictionAllowance();

    /** The size of each replica's waiting messages, on disk and in memory, at its last review. */
    private final long[] backlogs;

    /** The histories of groups in each replica, at its last review. */
    private final Map<Integer, List<SpillPlanner.Summary>> histories = new TreeMap<>();

    /** The replicas that had withheld messages at their last review. */
    private final BitSet withholding = new BitSet();

    /** The withheld messages at the last scan. */
    private ExpendableQueues withheld = ExpendableQueues.withheld(List.of());

    private long knownBytesMax;
    private long knownArrivalNanos;
    private boolean degraded;
    private volatile boolean filledBySinks;
    private volatile long dueAtBytes = Long.MAX_VALUE;
    private volatile long sessionBytes;
    private volatile boolean nothingToEvict;

    private boolean evicting;

    SpillMaintenance(
            SpillHost host,
            List<SpilledPartition> partitions,
            SpillPolicy policy,
            QueueLoader loader,
            DiskBudget budget,
            BucketMemoryTracker load,
            ReplicaShare share,
            QueueSpaces spaces,
            Consumer<List<Shortage>> shortages) {
        this.host = host;
        this.partitions = partitions;
        this.policy = policy;
        this.loader = loader;
        this.budget = budget;
        this.load = load;
        this.share = share;
        this.spaces = spaces;
        this.shortages = shortages;
        this.scanner = new QueueScanner(host, spaces, partitions.size());
        this.monitor = new ShortageMonitor(scanner, load, partitions.size());
        this.backlogs = new long[partitions.size()];
        this.knownBytesMax = budget.nominalBytesMax();
    }

    private long backlogBytes() {
        return IntStream.range(0, backlogs.length)
                .filter(partition -> !share.isProvisional(partition))
                .mapToLong(partition -> backlogs[partition])
                .sum();
    }

    /** Returns whether the queues have grown so much that the next round should not wait. Thread-safe. */
    boolean isDue() {
        return spaces.totalBytes() >= dueAtBytes
                || (load.mayEvict()
                        && share.hasPublished()
                        && !allowance.isSuspended()
                        && spaces.countedBytes() > budget.bytesMax());
    }

    /** Returns whether the last round has left a limit exceeded, although it may evict. Thread-safe. */
    boolean hasNothingToEvict() {
        return nothingToEvict;
    }

    /** Returns how much of a nearly full disk limit the queues that are not sinks take, or 0. Thread-safe. */
    long sessionBytes() {
        return sessionBytes;
    }

    /** Returns the queues that block their topics, or soon will. Thread-safe. */
    List<BlockForecast> forecasts() {
        return monitor.forecasts();
    }

    /** Returns whether the queues of sinks, which cannot be evicted, take up the limit. Thread-safe. */
    boolean isFilledBySinks() {
        return filledBySinks;
    }

    /** Does one round. Returns whether eviction has more to do immediately. */
    boolean runOnce() throws InterruptedException {
        long begun = System.nanoTime();
        dueAtBytes = Long.MAX_VALUE;
        // Read before the backlogs are measured, so that a new limit protects everything that was published before it.
        // A limit that shrinks with the stored state protects nothing, because the volume would fill.
        long bytesMax = budget.nominalBytesMax();
        boolean current = true;
        for (int partition = 0; partition < partitions.size(); partition++) {
            current &= review(partition);
        }
        updateAllowance(bytesMax, current && share.admit(partitions, begun));
        long totalBytes = spaces.totalBytes();
        boolean trimming = trim(historyTrim());
        List<EvictionOrder.Queue> largest = scanForWithheld();
        // Histories go first, and a scan that is outdated would trim the same messages twice.
        trimming = trimming || (largest != null && trim(withheld));
        List<SpaceUse> all = measure();
        long liveBytes = spaces.liveBytes();
        budget.sample(liveBytes, System.nanoTime());
        boolean nearlyFull = budget.isNearlyFull(liveBytes);
        List<SpaceUse> blocking =
                all.stream().map(historyTrim()::without).map(withheld::without).toList();
        List<SpaceUse> atRisk = monitor.sample(
                blocking.stream().filter(space -> !spaces.evicts(space)).toList());
        if (largest == null && (nearlyFull || !atRisk.isEmpty()) && scanner.isDue()) {
            largest = scanner.scan();
        }
        if (largest != null && nearlyFull) {
            budget.warn(liveBytes, largest);
        }
        shortages.accept(monitor.divide(atRisk));
        dueAtBytes = totalBytes + all.stream().mapToLong(this::stepOf).min().orElseThrow();
        monitor.forecast(atRisk);
        measureSinks(!spaces.isInMemory() && (nearlyFull || budget.isAboveTarget(spaces.countedBytes())));
        // Eviction waits for the expendable queues to go first, unless the other queues exceed a limit by themselves.
        return (trimming && !isAnyExceeded(blocking)) || evictExcess() || trimming;
    }

    /** Updates {@link #withheld} while a limit is well used, and returns the scan if it has made one. */
    private @Nullable List<EvictionOrder.Queue> scanForWithheld() throws InterruptedException {
        if (withholding.isEmpty() || measure().stream().noneMatch(ShortageMonitor::isWatched)) {
            withheld = ExpendableQueues.withheld(List.of());
            return null;
        }
        if (!scanner.isDue()) {
            return null;
        }
        List<EvictionOrder.Queue> scanned = scanner.scan();
        withheld = ExpendableQueues.withheld(scanned);
        return scanned;
    }

    private ExpendableQueues historyTrim() {
        return ExpendableQueues.histories(histories.entrySet().stream()
                .flatMap(each ->
                        each.getValue().stream().map(summary -> new EvictionOrder.Queue(each.getKey(), summary)))
                .toList());
    }

    /** Trims queues for the first limit that needs it. Returns whether a bucket has confirmed that. */
    private boolean trim(ExpendableQueues expendable) throws InterruptedException {
        for (SpaceUse space : expendable.queues().isEmpty() ? List.<SpaceUse>of() : measure()) {
            if (evict(expendable.victims(space), space)) {
                return true;
            }
        }
        return false;
    }

    private long stepOf(SpaceUse space) {
        long free = (spaces.evicts(space) ? QueueSpaces.evictionBytes(space) : space.bytesMax()) - space.bytes();
        return Math.max(1, Math.max(free / FREE_DIVISOR, space.bytesMax() / STEP_DIVISOR));
    }

    private void measureSinks(boolean nearlyFull) throws InterruptedException {
        long kept = 0;
        long ofSinks = 0;
        for (EvictionOrder.Queue queue : nearlyFull ? scanner.firstSlices() : List.<EvictionOrder.Queue>of()) {
            if (!queue.isEvictable() && !share.isProvisional(queue.partition())) {
                kept += queue.summary().diskBytes();
                ofSinks += queue.summary().queue().group() ? 0 : queue.summary().diskBytes();
            }
        }
        // A group that is declared to reject stops at its fair share, unless the node evicts.
        filledBySinks = budget.isAboveTarget(load.evicts() ? kept : ofSinks);
        sessionBytes = nearlyFull && !load.evicts() ? Math.max(0, spaces.countedBytes() - ofSinks) : 0;
    }

    private void updateAllowance(long bytesMax, boolean admitted) {
        long arrival = share.arrivedAtNanos();
        boolean degradedNow = host.layout().isDegraded();
        if (share.takePublished()) {
            allowance.published(System.nanoTime());
        }
        long usedBytes = spaces.isInMemory() ? load.messagesOfNode().bytes() : spaces.countedBytes();
        long usableBytes = spaces.isInMemory() ? load.messagesOfNode().bytesMax() : bytesMax;
        boolean tightened = admitted || bytesMax < knownBytesMax;
        if (tightened || arrival != knownArrivalNanos || degradedNow != degraded) {
            allowance.protect(backlogBytes());
        }
        if (tightened) {
            allowance.reassess(usedBytes, usableBytes);
        }
        allowance.sample(backlogBytes(), usedBytes, usableBytes);
        knownBytesMax = bytesMax;
        knownArrivalNanos = arrival;
        degraded = degradedNow;
    }

    private boolean evictExcess() throws InterruptedException {
        long begun = System.nanoTime();
        boolean progressed = false;
        long unfreedBytes = 0;
        boolean exceeded = isAnyExceeded(measure());
        evicting = load.mayEvict() && (evicting || exceeded);
        while (evicting && System.nanoTime() - begun < EVICTION_NANOS_MAX) {
            long allowed = allowance.bytes(backlogBytes(), System.nanoTime());
            evicting = false;
            for (SpaceUse space : allowed > 0 ? exceeding() : List.<SpaceUse>of()) {
                long before = load.bytes();
                if (evict(space, allowed, unfreedBytes)) {
                    // Queues that share their messages free memory only together, so the next selection reaches
                    // further.
                    long excess = orderFor(space).excessBytes(space.bytes());
                    long wanted = Math.min(allowed, excess);
                    unfreedBytes =
                            spaces.isInMemory() && before - load.bytes() < wanted / 2 ? unfreedBytes + wanted : 0;
                    evicting = true;
                    break; // the other limits have changed
                }
            }
            progressed |= evicting;
        }
        nothingToEvict = exceeded && !progressed;
        return evicting;
    }

    private boolean isAnyExceeded(List<SpaceUse> measured) {
        return measured.stream()
                .anyMatch(space -> spaces.evicts(space) && space.bytes() > QueueSpaces.evictionBytes(space));
    }

    /** Returns the limits for which an eviction continues. */
    private List<SpaceUse> exceeding() {
        return measure().stream()
                .filter(space -> spaces.evicts(space) && orderFor(space).isAboveTarget(space.bytes()))
                .toList();
    }

    private static EvictionOrder orderFor(SpaceUse space) {
        return space.limit().equals(QueueSpaces.DISK_LIMIT)
                ? new EvictionOrder(space.bytesMax())
                : new EvictionOrder(space.bytesMax(), MEMORY_EVICT_TO_PERCENT);
    }

    /** The replicas of a missing node also take memory, which pushes that much of this node's own share to disk. */
    private List<SpaceUse> measure() {
        long displaced = 0;
        for (int partition = 0; degraded && partition < backlogs.length; partition++) {
            displaced += share.isProvisional(partition)
                    ? Math.max(
                            0, backlogs[partition] - partitions.get(partition).liveBytes())
                    : 0;
        }
        return spaces.measure(displaced);
    }

    /** Compares each bucket with its chunks. Returns false if a partition did not respond. Thread-safe. */
    boolean compareAll() throws InterruptedException {
        boolean current = true;
        for (int i = 0; i < partitions.size(); i++) {
            int partition = i;
            // The size of a replica in memory is known only once it is decoded.
            Boolean isSkipped = spaces.isInMemory()
                    ? Boolean.FALSE
                    : QueueScanner.await(host.testUndecoded(partition, partitions.get(partition)::compareUndecoded));
            current &=
                    isSkipped != null && (isSkipped || on(partition, replica -> compare(partition, replica)) != null);
        }
        return current;
    }

    /** Runs on the partition's thread, so that no spill falls between the two sizes. */
    private Sizes compare(int partition, SpillHost.@Nullable Replica replica) {
        if (replica != null) {
            share.observe(replica.bucket(), partition);
        }
        partitions.get(partition).compare(replica);
        return new Sizes(
                replica == null ? 0 : replica.bucket().spilled().spillableBytes(),
                partitions.get(partition).liveBytes(),
                replica == null
                        ? List.of()
                        : replica.bucket().spilled().inventory().histories(!spaces.isInMemory()),
                replica != null && replica.bucket().spilled().hasWithheld());
    }

    private record Sizes(long memoryBytes, long diskBytes, List<SpillPlanner.Summary> histories, boolean withholds) {}

    /** Compares a partition's bucket with its chunks, and starts the reads that are due. Returns false on timeout. */
    private boolean review(int partition) throws InterruptedException {
        Sizes sizes = on(partition, replica -> {
            Sizes compared = compare(partition, replica);
            if (replica != null && replica.owned()) {
                replica.bucket().spilled().review(policy.budget(partition));
                loader.poll(partition, replica.bucket());
            } else {
                policy.track(partition, 0);
            }
            return compared;
        });
        try {
            partitions.get(partition).releaseUnused();
        } catch (IOException failure) {
            LOG.warn(
                    "cannot delete unused queue files, retrying; partition={} cause={}",
                    partition,
                    failure.getMessage());
        }
        if (sizes != null) { // the scan above may have found shared chunks unused
            histories.put(partition, sizes.histories);
            withholding.set(partition, sizes.withholds);
            backlogs[partition] = sizes.memoryBytes
                    + Math.min(sizes.diskBytes, partitions.get(partition).liveBytes());
        }
        return sizes != null;
    }

    /** Returns whether a bucket has confirmed an eviction. */
    private boolean evict(SpaceUse space, long allowedBytes, long unfreedBytes) throws InterruptedException {
        List<EvictionOrder.Queue> queues = scanner.scan().stream()
                .filter(queue -> space.partitions().get(queue.partition()) && !share.isProvisional(queue.partition()))
                .toList();
        List<EvictionOrder.Victim> selected =
                orderFor(space).victims(space.bytes() + unfreedBytes, allowedBytes + unfreedBytes, queues);
        if (budget.nominalBytesMax() != knownBytesMax) {
            return false; // the allowance is for another limit
        }
        return evict(selected, space);
    }

    private boolean evict(List<EvictionOrder.Victim> selected, SpaceUse space) throws InterruptedException {
        Map<Integer, List<EvictionOrder.Victim>> victims = selected.stream()
                .collect(Collectors.groupingBy(EvictionOrder.Victim::partition, TreeMap::new, Collectors.toList()));
        // All partitions evict concurrently, because each command may wait behind publishes in its lane.
        Map<Integer, CompletableFuture<Boolean>> pending = new TreeMap<>();
        for (Map.Entry<Integer, List<EvictionOrder.Victim>> entry : victims.entrySet()) {
            pending.put(entry.getKey(), execute(entry.getKey(), entry.getValue(), space));
        }
        boolean evicted = false;
        for (Map.Entry<Integer, CompletableFuture<Boolean>> entry : pending.entrySet()) {
            if (Boolean.TRUE.equals(QueueScanner.await(entry.getValue()))) {
                evicted = true;
                review(entry.getKey());
            }
        }
        return evicted;
    }

    private CompletableFuture<Boolean> execute(int partition, List<EvictionOrder.Victim> victims, SpaceUse space)
            throws InterruptedException {
        if (!spaces.isInMemory()) {
            List<QueueRead> reads = scanner.ofBucket(partition, List.of(), bucket -> plan(bucket, victims));
            return loader.execute(partition, reads == null ? List.of() : reads);
        }
        return loader.execute(
                partition,
                new SpaceCommand.EvictQueues(
                        victims.stream()
                                .map(victim -> new SpaceCommand.EvictQueues.Victim(victim.queue(), victim.queueBytes()))
                                .toList(),
                        space.limit().equals(QueueSpaces.BUCKET_LIMIT) ? load.bucketBytesMax() : 0));
    }

    private List<QueueRead> plan(Bucket bucket, List<EvictionOrder.Victim> victims) {
        return victims.stream()
                .flatMap(victim -> bucket
                        .spilled()
                        .planEviction(victim.queue(), victim.queueBytes(), victim.rankMax(), budget.bytesMax())
                        .stream())
                .toList();
    }

    private <T> @Nullable T on(int partition, SpillHost.ReplicaTask<T> task) throws InterruptedException {
        return QueueScanner.await(host.onReplica(partition, task));
    }
}
