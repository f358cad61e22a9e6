package io.covey.local;

import io.covey.bucket.batch.DeliveryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The node's budget for messages in flight to persistent sessions, and how much of it the replicas use. Thread-safe.
 */
public final class DeliveryMemory {
    /** The budget's fraction of the memory limit. A message in flight also has copies in responses and at its connection. */
    private static final int MEMORY_DIVISOR = 8;

    private final long bytesMax;
    private final AtomicLongArray partitionBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLongArray partitionStalledBytes;
    private final AtomicLong stalledBytes = new AtomicLong();
    private final LongAdder throttledBatches = new LongAdder();
    private final LongAdder throttledLoads = new LongAdder();
    private volatile LongSupplier diskLimit = () -> Long.MAX_VALUE;

    DeliveryMemory(int partitions, long memoryLimit) {
        bytesMax = memoryLimit / MEMORY_DIVISOR;
        partitionBytes = new AtomicLongArray(partitions);
        partitionStalledBytes = new AtomicLongArray(partitions);
    }

    /** Returns the budget for the next batch of an owned bucket. */
    public DeliveryBudget budget(int partition) {
        // A group's messages are written again when they move to a member, so a full disk limits them too.
        return new DeliveryBudget(
                Math.min(bytesMax, diskBytesMax()),
                Math.max(0, bytes.get() - partitionBytes.get(partition)),
                Math.max(0, stalledBytes.get()));
    }

    /** Records what a replica uses, and how much of that its stalled consumers hold. */
    void track(int partition, long used, long stalled) {
        if (stalled != partitionStalledBytes.get(partition)) {
            stalledBytes.addAndGet(stalled - partitionStalledBytes.getAndSet(partition, stalled));
        }
        if (used != partitionBytes.get(partition)) {
            bytes.addAndGet(used - partitionBytes.getAndSet(partition, used));
        }
    }

    /** Sets the limit that free disk space puts on loaded messages, which are logged again. At 0, loads pause. */
    public void limitLoadsTo(LongSupplier bytes) {
        diskLimit = bytes;
    }

    long diskBytesMax() {
        return diskLimit.getAsLong();
    }

    void countThrottledBatch() {
        throttledBatches.increment();
    }

    void countThrottledLoad() {
        throttledLoads.increment();
    }

    public long bytes() {
        return bytes.get();
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** Returns the number of batches in which the budget has delayed a message. */
    public long throttledBatches() {
        return throttledBatches.sum();
    }

    /** Returns how often a partition had to wait before it could read queues from disk. */
    public long throttledLoads() {
        return throttledLoads.sum();
    }
}
