package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.QueueRead;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic work on this node's spilled queues: finds expired messages, deletes garbage, and enforces the disk
 * budget. A backup evicts too, because its disk may be fuller than the owner's. Confined to one thread.
 */
final class SpillMaintenance {
    private static final long TIMEOUT_SECONDS = 5;

    /** How long eviction may delay the other work. */
    private static final long EVICTION_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** A large fleet is searched for its largest queues about once a minute, and a small one in every round. */
    private static final long LISTING_NANOS_PER_QUEUE = 1_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(SpillMaintenance.class);

    private final SpillHost host;
    private final List<SpilledPartition> partitions;
    private final SpillPolicy policy;
    private final QueueLoader loader;
    private final DiskBudget budget;
    private final BucketMemoryTracker load;
    private final ReplicaShare share;
    private final EvictionAllowance allowance = new EvictionAllowance();

    /** The size of each replica's waiting messages, on disk and in memory, at its last review. */
    private final long[] backlogs;

    private long nextListingNanos = System.nanoTime();
    private long knownBytesMax;
    private long knownArrivalNanos;
    private boolean degraded;
    private volatile boolean filledBySinks;
    private boolean evicting;

    SpillMaintenance(
            SpillHost host,
            List<SpilledPartition> partitions,
            SpillPolicy policy,
            QueueLoader loader,
            DiskBudget budget,
            BucketMemoryTracker load,
            ReplicaShare share) {
        this.host = host;
        this.partitions = partitions;
        this.policy = policy;
        this.loader = loader;
        this.budget = budget;
        this.load = load;
        this.share = share;
        this.backlogs = new long[partitions.size()];
        this.knownBytesMax = budget.nominalBytesMax();
    }

    /** Returns the size of the messages in this node's replicas. Thread-safe. */
    long liveBytes() {
        long bytes = 0;
        for (SpilledPartition partition : partitions) {
            bytes += partition.liveBytes();
        }
        return bytes;
    }

    /** Returns the part of {@link #liveBytes} that counts towards the limit. Thread-safe. */
    long countedBytes() {
        long bytes = 0;
        for (int partition = 0; partition < partitions.size(); partition++) {
            bytes += share.isProvisional(partition)
                    ? 0
                    : partitions.get(partition).liveBytes();
        }
        return bytes;
    }

    private long backlogBytes() {
        return IntStream.range(0, backlogs.length)
                .filter(partition -> !share.isProvisional(partition))
                .mapToLong(partition -> backlogs[partition])
                .sum();
    }

    /** Returns whether publishes have exceeded the limit, so that the next round should not wait. Thread-safe. */
    boolean isDue() {
        return share.hasPublished() && !allowance.isSuspended() && countedBytes() > budget.bytesMax();
    }

    /** Returns whether the queues of sinks, which cannot be evicted, take up the limit. Thread-safe. */
    boolean isFilledBySinks() {
        return filledBySinks;
    }

    /** Does one round. Returns whether eviction has more to do immediately. */
    boolean runOnce() throws InterruptedException {
        long begun = System.nanoTime();
        // Read before the backlogs are measured, so that a new limit protects everything that was published before it.
        // A limit that shrinks with the stored state protects nothing, because the volume would fill.
        long bytesMax = budget.nominalBytesMax();
        boolean current = true;
        for (int partition = 0; partition < partitions.size(); partition++) {
            current &= review(partition);
        }
        updateAllowance(bytesMax, current && share.admit(partitions, begun));
        budget.sample(liveBytes(), System.nanoTime());
        boolean nearlyFull = budget.isNearlyFull(liveBytes());
        if (nearlyFull && System.nanoTime() - nextListingNanos >= 0) {
            List<DiskBudget.Queue> largest = queues(true);
            budget.warn(liveBytes(), largest);
            nextListingNanos = System.nanoTime() + LISTING_NANOS_PER_QUEUE * largest.size();
        }
        List<DiskBudget.Queue> queues = nearlyFull || budget.isAboveTarget(countedBytes()) ? queues(false) : List.of();
        filledBySinks = budget.isAboveTarget(counted(queues).stream()
                .filter(queue -> !queue.isEvictable())
                .mapToLong(queue -> queue.summary().diskBytes())
                .sum());
        return evictExcess();
    }

    private void updateAllowance(long bytesMax, boolean admitted) {
        long arrival = share.arrivedAtNanos();
        boolean degradedNow = host.layout().isDegraded();
        if (share.takePublished()) {
            allowance.published(System.nanoTime());
        }
        boolean tightened = admitted || bytesMax < knownBytesMax;
        if (tightened || arrival != knownArrivalNanos || degradedNow != degraded) {
            allowance.protect(backlogBytes());
        }
        if (tightened) {
            allowance.reassess(countedBytes(), bytesMax);
        }
        allowance.sample(backlogBytes(), countedBytes(), bytesMax);
        knownBytesMax = bytesMax;
        knownArrivalNanos = arrival;
        degraded = degradedNow;
    }

    private boolean evictExcess() throws InterruptedException {
        evicting = load.mayEvict() && (chargedBytes() > budget.bytesMax() || evicting);
        long begun = System.nanoTime();
        while (evicting && System.nanoTime() - begun < EVICTION_NANOS_MAX) {
            long allowed = allowance.bytes(backlogBytes(), System.nanoTime());
            evicting = allowed > 0 && budget.isAboveTarget(chargedBytes()) && evict(allowed);
        }
        return evicting;
    }

    /** The replicas of a missing node also take memory, which pushes that much of this node's own share to disk. */
    private long chargedBytes() {
        long displaced = 0;
        for (int partition = 0; degraded && partition < backlogs.length; partition++) {
            displaced += share.isProvisional(partition)
                    ? Math.max(
                            0, backlogs[partition] - partitions.get(partition).liveBytes())
                    : 0;
        }
        return countedBytes() - displaced;
    }

    private List<DiskBudget.Queue> counted(List<DiskBudget.Queue> queues) {
        return queues.stream()
                .filter(queue -> !share.isProvisional(queue.partition()))
                .toList();
    }

    /** Compares each bucket with its chunks. Returns false if a partition did not respond. Thread-safe. */
    boolean compareAll() throws InterruptedException {
        boolean current = true;
        for (int i = 0; i < partitions.size(); i++) {
            int partition = i;
            current &= on(partition, replica -> compare(partition, replica)) != null;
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
                partitions.get(partition).liveBytes());
    }

    private record Sizes(long memoryBytes, long diskBytes) {}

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
            backlogs[partition] = sizes.memoryBytes
                    + Math.min(sizes.diskBytes, partitions.get(partition).liveBytes());
        }
        return sizes != null;
    }

    /** @param all false to read only the first slice of each bucket, which has all queues that cannot be evicted */
    private List<DiskBudget.Queue> queues(boolean all) throws InterruptedException {
        List<DiskBudget.Queue> queues = new ArrayList<>();
        for (int partition = 0; partition < partitions.size(); partition++) {
            Integer slices = all
                    ? on(
                            partition,
                            replica -> replica == null
                                    ? 0
                                    : replica.bucket().spilled().summarySlices())
                    : Integer.valueOf(1);
            List<DiskBudget.Queue> found = new ArrayList<>();
            for (int slice = 0; slices != null && slice < slices; slice++) {
                found.addAll(queues(partition, slice));
            }
            queues.addAll(DiskBudget.shortlist(found));
        }
        return queues;
    }

    private List<DiskBudget.Queue> queues(int partition, int slice) throws InterruptedException {
        List<DiskBudget.Queue> found = on(
                partition,
                replica -> replica == null
                        ? List.of()
                        : replica.bucket().spilled().summaries(slice).stream()
                                .map(summary -> new DiskBudget.Queue(partition, summary))
                                .toList());
        return found == null ? List.of() : found;
    }

    /** Returns whether a bucket has confirmed an eviction. */
    private boolean evict(long allowedBytes) throws InterruptedException {
        List<DiskBudget.Victim> selected = budget.victims(chargedBytes(), allowedBytes, counted(queues(true)));
        if (budget.nominalBytesMax() != knownBytesMax) {
            return false; // the allowance is for another limit
        }
        Map<Integer, List<DiskBudget.Victim>> victims = selected.stream()
                .collect(Collectors.groupingBy(DiskBudget.Victim::partition, TreeMap::new, Collectors.toList()));
        // All partitions evict concurrently, because each command may wait behind publishes in its lane.
        Map<Integer, CompletableFuture<Boolean>> pending = new TreeMap<>();
        for (Map.Entry<Integer, List<DiskBudget.Victim>> entry : victims.entrySet()) {
            List<QueueRead> reads = on(
                    entry.getKey(), replica -> replica == null ? List.of() : plan(replica.bucket(), entry.getValue()));
            if (reads != null) {
                pending.put(entry.getKey(), loader.execute(entry.getKey(), reads));
            }
        }
        boolean evicted = false;
        for (Map.Entry<Integer, CompletableFuture<Boolean>> entry : pending.entrySet()) {
            if (Boolean.TRUE.equals(await(entry.getValue()))) {
                evicted = true;
                review(entry.getKey());
            }
        }
        return evicted;
    }

    private List<QueueRead> plan(Bucket bucket, List<DiskBudget.Victim> victims) {
        return victims.stream()
                .flatMap(victim -> bucket
                        .spilled()
                        .planEviction(victim.queue(), victim.queueBytes(), victim.rankMax(), budget.bytesMax())
                        .stream())
                .toList();
    }

    private <T> @Nullable T on(int partition, SpillHost.ReplicaTask<T> task) throws InterruptedException {
        return await(host.onReplica(partition, task));
    }

    /** Returns null if the partition is unavailable. The next round tries again. */
    private static <T> @Nullable T await(CompletableFuture<T> result) throws InterruptedException {
        try {
            return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException busy) {
            LOG.debug("a partition did not respond in time to the maintenance of its queues");
            return null;
        } catch (ExecutionException failure) {
            LOG.warn("the maintenance of a partition's queues failed, retrying", failure.getCause());
            return null;
        }
    }
}
