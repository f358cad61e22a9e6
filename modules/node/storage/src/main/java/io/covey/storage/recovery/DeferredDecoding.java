package io.covey.storage.recovery;

import java.util.concurrent.atomic.AtomicLong;

/** Decides which replicas one recovery leaves encoded, and limits the heap that they take. Thread-safe. */
public final class DeferredDecoding {
    /** A smaller snapshot is decoded in a few milliseconds. */
    private static final long SNAPSHOT_BYTES_MIN = 1 << 20;

    /** Snapshots do not share payloads, so together they can be far larger than their buckets. */
    private static final int HEAP_PER_ENCODED_BYTE = 6;

    private final long snapshotBytesMin;
    private final AtomicLong freeBytes;

    /** Defers snapshots of at least the first size, up to the second size for all of them and their batches. */
    public DeferredDecoding(long snapshotBytesMin, long bytesMax) {
        this.snapshotBytesMin = snapshotBytesMin;
        this.freeBytes = new AtomicLong(bytesMax);
    }

    /** Decodes every replica, for a caller that needs all of them. */
    public static DeferredDecoding none() {
        return new DeferredDecoding(Long.MAX_VALUE, 0);
    }

    /** Defers the large replicas, for a node whose cluster may have newer ones. */
    public static DeferredDecoding ofLargeReplicas() {
        return new DeferredDecoding(SNAPSHOT_BYTES_MIN, Runtime.getRuntime().maxMemory() / HEAP_PER_ENCODED_BYTE);
    }

    boolean tryReserveSnapshot(long bytes) {
        return bytes >= snapshotBytesMin && tryReserve(bytes);
    }

    boolean tryReserve(long bytes) {
        return freeBytes.getAndUpdate(free -> free >= bytes ? free - bytes : free) >= bytes;
    }

    void release(long bytes) {
        freeBytes.addAndGet(bytes);
    }
}
