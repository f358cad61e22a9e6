package io.covey.local;

import io.covey.bucket.queue.RecentLoads;
import io.covey.bucket.queue.RecentLoads.Pending;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Admits the partitions' reads from disk in FIFO order, and bounds the bytes between the disk and the consumers'
 * acknowledgements. The read that exceeds a limit is the last one admitted, so a message of any size gets through.
 * Thread-safe.
 */
final class LoadThrottle {
    static final int NONE = -1;

    /** Other clients' batches wait behind loads and fetches, so even a large heap allows them no more than this. */
    private static final long LOADING_BYTES_MAX = 2 << 20;

    /** A load is copied for the log and for each backup, so loads get only this fraction of the budget. */
    private static final int LOADING_DIVISOR = 8;

    private final DeliveryMemory memory;
    private final LongSupplier millis;
    private final Map<Integer, Usage> usage = new HashMap<>();
    private final Set<Integer> waiting = new LinkedHashSet<>();
    private int notified = NONE;

    private volatile boolean idle = true;

    private record Usage(long loadingBytes, Pending pending, long atMillis) {}

    LoadThrottle(DeliveryMemory memory, LongSupplier millis) {
        this.memory = memory;
        this.millis = millis;
    }

    /** Returns whether no partition waits or uses any of the budget. The call takes no lock. */
    boolean isIdle() {
        return idle;
    }

    /** Queues a partition, and returns whether it may read now. If so, the caller must call {@link #release}. */
    synchronized boolean tryAcquire(int partition, Pending pending) {
        boolean added = waiting.add(partition);
        record(partition, 0, pending);
        boolean admitted = first() == partition && hasCapacity();
        if (added && !admitted) {
            memory.countThrottledLoad();
        }
        return admitted;
    }

    /** Takes a partition out of the queue, and records what it uses from now on. */
    synchronized void release(int partition, long loadingBytes, Pending pending) {
        waiting.remove(partition);
        record(partition, loadingBytes, pending);
    }

    /** Returns the waiting partition that may read now, or {@link #NONE} if there is none or it was returned already. */
    synchronized int next() {
        if (waiting.isEmpty() || first() == notified || !hasCapacity()) {
            return NONE;
        }
        notified = first();
        return notified;
    }

    private int first() {
        return waiting.iterator().next();
    }

    private void record(int partition, long loadingBytes, Pending pending) {
        if (loadingBytes + pending.bytes() == 0) {
            usage.remove(partition);
        } else {
            usage.put(partition, new Usage(loadingBytes, pending, millis.getAsLong()));
        }
        notified = notified == partition ? NONE : notified;
        idle = usage.isEmpty() && waiting.isEmpty();
    }

    private boolean hasCapacity() {
        long now = millis.getAsLong();
        // An unavailable partition must not block the others.
        usage.values().removeIf(each -> now - each.atMillis > RecentLoads.STALLED_MILLIS);
        long loading = 0;
        long unacknowledged = 0;
        for (Usage each : usage.values()) {
            loading += each.loadingBytes + each.pending.unfetchedBytes();
            unacknowledged += each.loadingBytes + each.pending.bytes();
        }
        return unacknowledged < memory.diskBytesMax()
                && loading <= Math.min(LOADING_BYTES_MAX, memory.bytesMax() / LOADING_DIVISOR)
                && unacknowledged <= memory.bytesMax();
    }
}
