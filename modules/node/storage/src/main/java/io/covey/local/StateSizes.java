package io.covey.local;

import io.covey.broker.memory.MemoryKind;
import io.covey.broker.memory.NodeAccount;
import io.covey.bucket.Bucket;
import io.covey.bucket.model.MemoryShare;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Measures the long-lived state in the node's replicas by kind. A method that takes a partition runs on its thread. */
final class StateSizes {
    private static final MemoryShare[] SHARES = MemoryShare.values();
    private static final int KINDS = MemoryKind.values().length;

    /** The slot for the large payloads among the state. */
    private static final int PAYLOADS = KINDS;

    private final SharedPayloads payloads;
    private final long[][] partitionBytes;

    /** The administrative records of each partition, which do not count towards its own limit. */
    private final long[] recordBytes;

    private final AtomicLongArray nodeBytes = new AtomicLongArray(KINDS + 1);

    /** The sum of all kinds, which each batch reads several times. */
    private final AtomicLong totalBytes = new AtomicLong();

    StateSizes(int partitions, SharedPayloads payloads) {
        this.payloads = payloads;
        this.partitionBytes = new long[partitions][KINDS + 1];
        this.recordBytes = new long[partitions];
    }

    private static MemoryKind kindOf(MemoryShare share) {
        return switch (share) {
            case RETAINED -> MemoryKind.RETAINED;
            case DELAYED -> MemoryKind.DELAYED;
            case SUBSCRIPTIONS -> MemoryKind.SUBSCRIPTIONS;
            case SESSIONS -> MemoryKind.SESSIONS;
        };
    }

    /** @param replica null if the node no longer has one */
    void track(int partition, @Nullable Bucket replica) {
        for (MemoryShare share : SHARES) {
            set(partition, kindOf(share).ordinal(), replica == null ? 0 : replica.bytesOf(share));
        }
        set(partition, PAYLOADS, replica == null ? 0 : replica.statePayloadBytes());
        recordBytes[partition] = replica == null ? 0 : replica.exemptBytes() - replica.duplicateBytes();
    }

    private void set(int partition, int slot, long bytes) {
        long[] known = partitionBytes[partition];
        if (bytes != known[slot]) {
            nodeBytes.addAndGet(slot, bytes - known[slot]);
            if (slot != PAYLOADS) {
                totalBytes.addAndGet(bytes - known[slot]);
            }
            known[slot] = bytes;
        }
    }

    /** Returns the size of all kinds. */
    long bytes() {
        if (nodeBytes.get(PAYLOADS) == 0) {
            return totalBytes.get();
        }
        long bytes = 0;
        for (MemoryShare share : SHARES) {
            bytes += bytes(kindOf(share));
        }
        return bytes;
    }

    /** Returns the size of all kinds as the buckets count it, without what the heap adds to large payloads. */
    long bucketBytes() {
        return totalBytes.get();
    }

    /** Returns the size of a kind. Retained and delayed messages share what the heap adds to their large payloads. */
    long bytes(MemoryKind kind) {
        long bytes = nodeBytes.get(kind.ordinal());
        long large = nodeBytes.get(PAYLOADS);
        if (large == 0 || (kind != MemoryKind.RETAINED && kind != MemoryKind.DELAYED)) {
            return bytes;
        }
        long both = nodeBytes.get(MemoryKind.RETAINED.ordinal()) + nodeBytes.get(MemoryKind.DELAYED.ordinal());
        return bytes + (long) ((double) bytes / Math.max(1, both) * (payloads.heapBytesOf(large) - large));
    }

    /** Returns the bits of the shares that the node's account rejects. */
    static int rejectedBy(NodeAccount account) {
        return bits(account::rejects);
    }

    /** Applies the account's order to a partition, whose limit includes its reserve, and returns the rejected shares. */
    int rejectedIn(int partition, long bucketBytesMax) {
        long limit = bucketBytesMax - bucketBytesMax / (NodeAccount.RESERVE_DIVISOR + 1);
        long[] sizes = partitionBytes[partition];
        long total = 0;
        for (int kind = 0; kind < KINDS; kind++) {
            total += sizes[kind];
        }
        if (total < limit) {
            return 0;
        }
        ToLongFunction<MemoryKind> size =
                kind -> sizes[kind.ordinal()] - (kind == MemoryKind.SESSIONS ? recordBytes[partition] : 0);
        return bits(kind -> NodeAccount.rejects(kind, size, limit));
    }

    private static int bits(Predicate<MemoryKind> rejected) {
        int bits = 0;
        for (MemoryShare share : SHARES) {
            bits |= rejected.test(kindOf(share)) ? share.bit() : 0;
        }
        return bits;
    }
}
