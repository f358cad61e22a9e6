package io.covey.local;

import io.covey.bucket.QueueRead;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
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

    private static final Logger LOG = LoggerFactory.getLogger(SpillMaintenance.class);

    private final SpillHost host;
    private final List<SpilledPartition> partitions;
    private final SpillPolicy policy;
    private final QueueLoader loader;
    private final DiskBudget budget;
    private final BooleanSupplier evicts;
    private boolean evicting;

    SpillMaintenance(
            SpillHost host,
            List<SpilledPartition> partitions,
            SpillPolicy policy,
            QueueLoader loader,
            DiskBudget budget,
            BooleanSupplier evicts) {
        this.host = host;
        this.partitions = partitions;
        this.policy = policy;
        this.loader = loader;
        this.budget = budget;
        this.evicts = evicts;
    }

    /** Returns the size of the messages in this node's replicas. Thread-safe. */
    long liveBytes() {
        long bytes = 0;
        for (SpilledPartition partition : partitions) {
            bytes += partition.liveBytes();
        }
        return bytes;
    }

    /** Does one round. Returns whether eviction has more to do immediately. */
    boolean runOnce() throws InterruptedException {
        for (int partition = 0; partition < partitions.size(); partition++) {
            review(partition);
        }
        budget.sample(liveBytes(), System.nanoTime());
        if (budget.isNearlyFull(liveBytes())) {
            budget.warn(liveBytes(), queues());
        }
        evicting = evicts.getAsBoolean() && (liveBytes() > budget.bytesMax() || evicting);
        long begun = System.nanoTime();
        while (evicting && System.nanoTime() - begun < EVICTION_NANOS_MAX) {
            evicting = budget.isAboveTarget(liveBytes()) && evict();
        }
        return evicting;
    }

    /** Compares each bucket with its chunks. Thread-safe. */
    void compareAll() throws InterruptedException {
        for (int i = 0; i < partitions.size(); i++) {
            SpilledPartition partition = partitions.get(i);
            on(i, replica -> {
                partition.compare(replica);
                return true;
            });
        }
    }

    /** Compares a partition's bucket with its chunks, and starts the reads that are due. */
    private void review(int partition) throws InterruptedException {
        on(partition, replica -> {
            partitions.get(partition).compare(replica);
            if (replica != null && replica.owned()) {
                replica.bucket().spilled().review(policy.budget(partition));
                loader.poll(partition, replica.bucket());
            } else {
                policy.track(partition, 0);
            }
            return true;
        });
        try {
            partitions.get(partition).releaseUnused();
        } catch (IOException failure) {
            LOG.warn(
                    "cannot delete unused queue files, retrying; partition={} cause={}",
                    partition,
                    failure.getMessage());
        }
    }

    private List<DiskBudget.Queue> queues() throws InterruptedException {
        List<DiskBudget.Queue> queues = new ArrayList<>();
        for (int i = 0; i < partitions.size(); i++) {
            int partition = i;
            List<DiskBudget.Queue> found = on(
                    partition,
                    replica -> replica == null
                            ? List.of()
                            : replica.bucket().spilled().summaries().stream()
                                    .map(summary -> new DiskBudget.Queue(partition, summary))
                                    .toList());
            queues.addAll(found == null ? List.of() : found);
        }
        return queues;
    }

    /** Returns whether a bucket has confirmed an eviction. */
    private boolean evict() throws InterruptedException {
        Map<Integer, List<DiskBudget.Victim>> victims = budget.victims(liveBytes(), queues()).stream()
                .collect(Collectors.groupingBy(DiskBudget.Victim::partition, TreeMap::new, Collectors.toList()));
        boolean evicted = false;
        for (Map.Entry<Integer, List<DiskBudget.Victim>> entry : victims.entrySet()) {
            int partition = entry.getKey();
            List<QueueRead> reads = on(
                    partition,
                    replica -> replica == null
                            ? List.of()
                            : entry.getValue().stream()
                                    .flatMap(victim -> replica
                                            .bucket()
                                            .spilled()
                                            .planEviction(victim.queue(), victim.queueBytes(), budget.bytesMax())
                                            .stream())
                                    .toList());
            if (reads != null && Boolean.TRUE.equals(await(loader.execute(partition, reads)))) {
                evicted = true;
                review(partition);
            }
        }
        return evicted;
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
