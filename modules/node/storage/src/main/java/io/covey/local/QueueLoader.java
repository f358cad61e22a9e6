package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.queue.RecentLoads.Pending;
import io.covey.bucket.spill.SpillPlanner;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads spilled messages ahead of their consumers, on its own threads, and submits them to the buckets that this node
 * owns. Each partition has one load in flight, and {@link LoadThrottle} bounds their sum. Thread-safe.
 */
final class QueueLoader {
    /** More than the cores of a small machine, because the threads mostly wait for disks and other nodes. */
    private static final int THREADS = 4;

    private static final long RETRY_MILLIS = 100;
    private static final Logger LOG = LoggerFactory.getLogger(QueueLoader.class);

    private final SpillHost host;
    private final SpillPolicy policy;
    private final BucketMemoryTracker load;
    private final QueueReader reader;
    private final LoadThrottle throttle;
    private final ScheduledThreadPoolExecutor threads =
            new ScheduledThreadPoolExecutor(THREADS, task -> QueueSpill.daemon(task, "covey-spill-reader"));

    /** Per partition: the submitter of the load in flight. A load of an earlier incarnation never completes. */
    private final AtomicReferenceArray<QueueSpill.@Nullable Submitter> inFlight;

    private volatile QueueSpill.@Nullable Submitter submitter;

    QueueLoader(SpillHost host, SpillPolicy policy, BucketMemoryTracker load, QueueReader reader, int partitions) {
        this.host = host;
        this.policy = policy;
        this.load = load;
        this.reader = reader;
        this.throttle = new LoadThrottle(load.delivery(), () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        this.inFlight = new AtomicReferenceArray<>(partitions);
    }

    void attach(QueueSpill.Submitter incarnation) {
        submitter = incarnation;
    }

    /** Starts the reads that an owned bucket needs. Runs on the partition's thread. */
    void poll(int partition, Bucket bucket) {
        QueueSpill.Submitter current = submitter;
        SpillPlanner planner = bucket.spilled();
        if (!planner.mayNeedReads() && throttle.isIdle() || current == null || inFlight.get(partition) == current) {
            return;
        }
        Pending pending = planner.pendingLoads();
        if (!planner.mayNeedReads() || !load.mayLoad()) {
            throttle.release(partition, 0, pending);
        } else if (throttle.tryAcquire(partition, pending)) {
            List<QueueRead> reads = planner.plan(policy.budget(partition));
            throttle.release(partition, planner.plannedBytes(), pending);
            if (!reads.isEmpty()) {
                inFlight.set(partition, current);
                schedule(0, () -> read(partition, reads, current));
            }
        }
        pollNext();
    }

    private void pollNext() {
        int next = throttle.next();
        if (next != LoadThrottle.NONE) {
            pollLater(next);
        }
    }

    /** Polls on the partition's thread. A partition that this node no longer owns releases its part of the budget. */
    private void pollLater(int partition) {
        var unused = host.onReplica(partition, replica -> {
                    if (replica == null || !replica.owned()) {
                        return false;
                    }
                    poll(partition, replica.bucket());
                    return true;
                })
                .whenComplete((polled, failure) -> {
                    if (failure != null) {
                        LOG.debug("read postponed until the next maintenance; partition={}", partition, failure);
                    }
                    if (failure != null || !polled) {
                        throttle.release(partition, 0, Pending.NONE);
                        pollNext();
                    }
                });
    }

    private void schedule(long delayMillis, Runnable task) {
        try {
            var unused = threads.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("read skipped: the node has stopped");
        }
    }

    private void read(int partition, List<QueueRead> reads, QueueSpill.Submitter current) {
        List<QueuePart> parts = List.of();
        try {
            parts = reader.read(partition, reads);
        } catch (RuntimeException defect) {
            LOG.error("internal error while reading queued messages, retrying; partition={}", partition, defect);
        } finally {
            if (parts.isEmpty()) {
                schedule(RETRY_MILLIS, () -> finished(partition, current));
            } else {
                current.load(partition, new MaintenanceCommand.LoadSpilled(parts), () -> finished(partition, current));
            }
        }
    }

    private void finished(int partition, QueueSpill.Submitter current) {
        inFlight.compareAndSet(partition, current, null);
        pollLater(partition);
    }

    /** Reads on the calling thread and submits the result. Completes with whether anything was submitted. */
    CompletableFuture<Boolean> execute(int partition, List<QueueRead> reads) {
        QueueSpill.Submitter current = submitter;
        List<QueuePart> parts = current == null ? List.of() : reader.read(partition, reads);
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        if (current == null || parts.isEmpty()) {
            confirmed.complete(false);
        } else {
            current.load(partition, new MaintenanceCommand.LoadSpilled(parts), () -> confirmed.complete(true));
        }
        return confirmed;
    }

    /** Submits an eviction from memory. Completes with whether it has evicted anything. */
    CompletableFuture<Boolean> execute(int partition, SpaceCommand.EvictQueues evict) {
        QueueSpill.Submitter current = submitter;
        CompletableFuture<Boolean> evicted = new CompletableFuture<>();
        if (current == null) {
            evicted.complete(false);
        } else {
            current.evict(partition, evict, evicted::complete);
        }
        return evicted;
    }

    void close() {
        threads.shutdownNow();
    }
}
