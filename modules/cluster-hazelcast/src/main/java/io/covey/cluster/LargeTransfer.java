package io.covey.cluster;

import io.covey.bucket.PayloadCounts;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The large payloads of one request to a partition owner and of its response. Hazelcast copies a message several times,
 * so a transfer first reserves its bytes from a node-wide budget. Confined to the shard's event loop.
 */
final class LargeTransfer {
    /** A message carries this many bytes of large payloads, or those of one batch. */
    static final long BYTES_MAX = 2 << 20;

    /** The timeout allows for networks and disks as slow as 4 MB/s. */
    private static final int BYTES_PER_MICRO = 4;

    private final Budget budget;
    private final PayloadCounts payloads = new PayloadCounts();
    private long responseBytes;
    private long reserved;

    /** The bytes that the transfers of a node may have in flight. The transfer that exceeds them is the last one admitted. Thread-safe. */
    static final class Budget {
        private final long bytesMax;
        private final AtomicLong bytes = new AtomicLong();

        Budget(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        private boolean tryReserve(long more) {
            return bytes.getAndUpdate(used -> used < bytesMax ? used + more : used) < bytesMax;
        }
    }

    LargeTransfer(Budget budget) {
        this.budget = budget;
    }

    /**
     * Adds a batch if the message and the budget have capacity for it.
     *
     * @param carried the batch's large payloads
     * @param expectedBytes the size of the batch's response if that is known to be large, otherwise 0
     */
    boolean tryAdd(List<byte[]> carried, long expectedBytes) {
        carried.forEach(payloads::add);
        // The owner sends one large result, and further ones only if they add no payload.
        long answer = Math.max(responseBytes, expectedBytes);
        long needed = answer + payloads.distinctBytes();
        if (needed > reserved && (reserved > 0 && needed > BYTES_MAX || !budget.tryReserve(needed - reserved))) {
            carried.forEach(payloads::remove);
            return false;
        }
        reserved = needed;
        responseBytes = answer;
        return true;
    }

    boolean expectsLargeResponse() {
        return responseBytes > 0;
    }

    /** Returns the extra timeout for the response. Each batch's payloads are written to the log, shared or not. */
    long extraTimeoutMicros() {
        return (payloads.totalBytes() + responseBytes) / BYTES_PER_MICRO;
    }

    /** Returns the reserved bytes to the budget. To be called once, when Hazelcast has completed the request. */
    void release() {
        budget.bytes.addAndGet(-reserved);
    }
}
