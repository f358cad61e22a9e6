package io.covey.cluster.pacing;

import io.covey.bucket.memory.PayloadCounts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The large payloads of one request to a partition owner and of its response. Hazelcast copies a message several times,
 * so a transfer first reserves its bytes from a node-wide budget. Confined to the shard's event loop.
 */
public final class LargeTransfer {
    /** A message carries this many bytes of large payloads, or those of one batch. */
    public static final long BYTES_MAX = 2 << 20;

    /** The timeout allows for networks and disks as slow as 4 MB/s. */
    private static final int BYTES_PER_MICRO = 4;

    private final Budget budget;
    private final Object sender;
    private final PayloadCounts payloads = new PayloadCounts();
    private long responseBytes;
    private long reserved;

    /**
     * The bytes that the transfers of a node may have in flight. The transfer that exceeds them is the last one
     * admitted. Senders are admitted in FIFO order, or the one that has just released its bytes would always get them
     * again. Thread-safe.
     */
    public static final class Budget {
        /** A sender loses its position if it has not retried for this long. */
        private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

        private final long bytesMax;
        private final LongSupplier nanos;

        /** The rejected senders, with the time of their last attempt. */
        private final Map<Object, Long> waiting = new LinkedHashMap<>();

        private long bytes;

        public Budget(long bytesMax, LongSupplier nanos) {
            this.bytesMax = bytesMax;
            this.nanos = nanos;
        }

        private synchronized boolean tryReserve(Object sender, long more) {
            long now = nanos.getAsLong();
            waiting.put(sender, now);
            waiting.values().removeIf(tried -> now - tried > RETRY_NANOS_MAX);
            boolean admitted = waiting.keySet().iterator().next().equals(sender) && tryExtend(more);
            if (admitted) {
                waiting.remove(sender);
            }
            return admitted;
        }

        private synchronized boolean tryExtend(long more) {
            boolean admitted = bytes < bytesMax;
            bytes += admitted ? more : 0;
            return admitted;
        }

        private synchronized void withdraw(Object sender) {
            waiting.remove(sender);
        }

        private synchronized void release(long reserved) {
            bytes -= reserved;
        }
    }

    /** @param sender identifies the queue of batches across its attempts */
    public LargeTransfer(Budget budget, Object sender) {
        this.budget = budget;
        this.sender = sender;
    }

    /**
     * Adds a batch if the message and the budget have capacity for it.
     *
     * @param carried the batch's large payloads
     * @param expectedBytes the size of the batch's response if that is known to be large, otherwise 0
     */
    public boolean tryAdd(List<byte[]> carried, long expectedBytes) {
        carried.forEach(payloads::add);
        // The owner sends one large result, and further ones only if they add no payload.
        long answer = Math.max(responseBytes, expectedBytes);
        long needed = answer + payloads.distinctBytes();
        if (needed > reserved && !tryReserve(needed)) {
            carried.forEach(payloads::remove);
            return false;
        }
        reserved = needed;
        responseBytes = answer;
        return true;
    }

    private boolean tryReserve(long needed) {
        return reserved == 0
                ? budget.tryReserve(sender, needed)
                : needed <= BYTES_MAX && budget.tryExtend(needed - reserved);
    }

    public boolean expectsLargeResponse() {
        return responseBytes > 0;
    }

    /** Returns the extra timeout for the response. Each batch's payloads are written to the log, shared or not. */
    public long extraTimeoutMicros() {
        return (payloads.totalBytes() + responseBytes) / BYTES_PER_MICRO;
    }

    /** Gives up the sender's position among those that wait for the budget, because it has nothing left to send. */
    public void cancel() {
        budget.withdraw(sender);
    }

    /** Returns the reserved bytes to the budget. To be called once, when Hazelcast has completed the request. */
    public void release() {
        budget.release(reserved);
    }
}
