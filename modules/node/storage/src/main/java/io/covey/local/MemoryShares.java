package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.MemoryShare;
import io.covey.protocol.pacing.LogThrottle;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks how much the node's replicas use of each {@link MemoryShare}. Call it on the partition's thread. */
final class MemoryShares {
    private static final MemoryShare[] SHARES = MemoryShare.values();
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final Logger LOG = LoggerFactory.getLogger(MemoryShares.class);

    private final long memoryLimit;
    private final FailoverReserve reserve;
    private final long[][] partitionBytes;
    private final AtomicLongArray nodeBytes = new AtomicLongArray(SHARES.length);
    private final LogThrottle[] warnings = new LogThrottle[SHARES.length];

    private final LogThrottle fullWarning = new LogThrottle(WARNING_NANOS);

    MemoryShares(int partitions, long memoryLimit, FailoverReserve reserve) {
        this.reserve = reserve;
        this.memoryLimit = memoryLimit;
        this.partitionBytes = new long[partitions][SHARES.length];
        Arrays.setAll(warnings, share -> new LogThrottle(WARNING_NANOS));
    }

    /** @param replica null if the node no longer has one */
    void track(int partition, @Nullable Bucket replica) {
        long[] known = partitionBytes[partition];
        for (int i = 0; i < SHARES.length; i++) {
            long bytes = replica == null ? 0 : replica.bytesOf(SHARES[i]);
            if (bytes != known[i]) {
                nodeBytes.addAndGet(i, bytes - known[i]);
                known[i] = bytes;
            }
        }
    }

    /** Returns the limits with the shares that the node or this partition has used up. */
    BucketLimits restrict(int partition, BucketLimits limits) {
        int exhausted = 0;
        for (int i = 0; i < SHARES.length; i++) {
            MemoryShare share = SHARES[i];
            boolean configured = share == MemoryShare.RETAINED && limits.retainedBytesMax() != Long.MAX_VALUE;
            boolean onNode = reserve.ownPart(nodeBytes.get(i)) >= share.ofNode(memoryLimit);
            if (!configured && (onNode || partitionBytes[partition][i] >= share.ofBucket(limits.bucketBytesMax()))) {
                exhausted |= share.bit();
                warn(share, onNode);
            }
        }
        return limits.withExhaustedShares(exhausted);
    }

    /** Logs that the node's whole limit is reached, at most every few minutes. Thread-safe. */
    synchronized void warnFull(long bytes) {
        if (fullWarning.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "the memory limit is reached, rejecting messages and from 125 % also sessions; bytes={}"
                            + " mqtt.memory-limit={}. Raise the limit and the heap, add a node, or delete data",
                    bytes, memoryLimit);
        }
    }

    private synchronized void warn(MemoryShare share, boolean onNode) {
        if (warnings[share.ordinal()].tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "a share of the memory is used up, rejecting more of that kind; share={} bytes={}. Delete some, or"
                            + " raise {}{}",
                    share.name().toLowerCase(Locale.ROOT),
                    nodeBytes.get(share.ordinal()),
                    onNode ? "mqtt.memory-limit" : "mqtt.bucket.bytes",
                    share == MemoryShare.RETAINED ? ", or set mqtt.retained.bytes" : "");
        }
    }
}
