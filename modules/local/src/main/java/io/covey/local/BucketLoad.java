package io.covey.local;

import io.covey.broker.DropReason;
import io.covey.bucket.Batch;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.Drop;
import io.covey.bucket.NodeCapacity;
import io.covey.bucket.OfflineDropCounts;
import io.covey.bucket.QueueObserver;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * How much the buckets on this node hold, as owner or as backup, and whether there is room for more. Each partition's thread notes the figures of its bucket after every
 * batch, so questions cost that thread nothing. A bucket without clients still gets a batch every few seconds. Any thread may ask.
 */
public final class BucketLoad {
    /** How often the queues of all sessions are searched for the oldest message. That takes some microseconds for a hundred sessions. */
    private static final long LOOK_NANOS = 5_000_000_000L;

    /** How often sessions are compared with the limits. Limits change only with a restart, so there is no hurry. */
    private static final long COMPARE_NANOS = 60_000_000_000L;

    /** Above this share of a limit, in percent, sessions that are away must make room. */
    private static final int FULL_PERCENT = 90;

    /** They make room until only this share of the limit is used, in percent. */
    private static final int ROOMY_PERCENT = 80;

    private final long bytesMax;
    private final Upkeep upkeep;
    private final ObjIntConsumer<DropReason> dropped;
    private final LongConsumer expired;
    private final AtomicReferenceArray<@Nullable Replica> replicas;
    private final SharedPayloads payloads;

    /** The bytes of all replicas without their large payloads. */
    private final AtomicLong bytes = new AtomicLong();

    private volatile @Nullable QueueObserver watch;
    private volatile Consumer<Drop> dropLog = drop -> {};

    /** For each partition, on its thread: when its queues were last searched, by {@link System#nanoTime}. */
    private final long[] lookedAtNanos;

    /** For each partition, on its thread: when its sessions were last compared with the limits. */
    private final long[] comparedAtNanos;

    /**
     * How a node treats sessions whose clients are away.
     *
     * @param makesRoom whether messages that wait for them give way to new messages
     * @param lost hears which messages these sessions have lost, on partitions' threads
     * @param bucketBytesMax how many bytes one bucket may hold
     * @param expirySecondsMax the longest Session Expiry Interval that a session may have
     */
    public record Upkeep(
            boolean makesRoom, Consumer<OfflineDropCounts> lost, long bucketBytesMax, long expirySecondsMax) {
        /** Sessions that are away keep all their messages. */
        public static final Upkeep NONE = new Upkeep(false, losses -> {}, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** @param oldestQueuedAtMillis when the oldest message was published, at the last search; -1 where the queues were empty */
    private record Replica(
            BucketStatistics figures,
            long largePayloadBytes,
            long duplicateBytes,
            boolean owned,
            long oldestQueuedAtMillis,
            boolean beyondLimits,
            long tickDueMillis) {
        /** Returns the bytes that count towards the limit of one bucket. */
        long bucketBytes() {
            return figures.bytes() - duplicateBytes;
        }

        long unsharedBytes() {
            return figures.bytes() - largePayloadBytes;
        }
    }

    /**
     * @param bytesMax memory for the buckets on this node. Beyond it they refuse new messages, and beyond a quarter more also new sessions
     * @param dropped hears how many messages owned buckets drop, on partitions' threads
     */
    public BucketLoad(int partitions, long bytesMax, ObjIntConsumer<DropReason> dropped) {
        this(partitions, bytesMax, dropped, count -> {}, Upkeep.NONE);
    }

    /**
     * @param expired hears how many sessions of owned buckets have expired, on partitions' threads
     */
    public BucketLoad(
            int partitions, long bytesMax, ObjIntConsumer<DropReason> dropped, LongConsumer expired, Upkeep upkeep) {
        this.upkeep = upkeep;
        this.expired = expired;
        this.bytesMax = bytesMax;
        this.dropped = dropped;
        this.replicas = new AtomicReferenceArray<>(partitions);
        this.payloads = new SharedPayloads(partitions);
        this.lookedAtNanos = new long[partitions];
        this.comparedAtNanos = new long[partitions];
    }

    /** What an owned bucket may take at this moment. */
    public NodeCapacity room(int partition) {
        return room(partition, bytes(), 0);
    }

    /**
     * Returns what an owned bucket may take of this batch. Its large payloads must fit before they are stored, and count once: the result is the same for the first
     * partition that gets a message and for the last.
     */
    public NodeCapacity room(int partition, Batch batch) {
        List<byte[]> carried = batch.largePayloads();
        if (carried.isEmpty()) {
            return room(partition);
        }
        List<byte[]> distinct = carried.stream().distinct().toList();
        long added = distinct.stream().mapToLong(SharedPayloads::heapBytes).sum();
        return room(partition, bytes.get() + payloads.bytesExcept(distinct), added);
    }

    private NodeCapacity room(int partition, long held, long added) {
        if (held >= bytesMax + bytesMax / 4) {
            return NodeCapacity.NOTHING;
        }
        if (held + added >= bytesMax) {
            // Evicting a payload frees no memory while another bucket holds it, so an exchange needs a hard limit too.
            boolean exchanges = upkeep.makesRoom && added < bytesMax && held + added < bytesMax + bytesMax / 4;
            return exchanges ? NodeCapacity.EXCHANGE : NodeCapacity.SESSIONS;
        }
        Replica replica = replicas.get(partition);
        long inBucket = replica == null ? 0 : replica.bucketBytes();
        return upkeep.makesRoom && (isNearlyFull(held, bytesMax) || isNearlyFull(inBucket, upkeep.bucketBytesMax))
                ? NodeCapacity.TIGHT
                : NodeCapacity.ALL;
    }

    private static boolean isNearlyFull(long held, long max) {
        return held >= max / 100 * FULL_PERCENT;
    }

    /** Has owned buckets tell this one what becomes of messages, from their next batches on; null: nobody. From any thread. */
    public void watchBy(@Nullable QueueObserver now) {
        watch = now;
    }

    /** Sets who logs the acknowledged messages that owned buckets drop. It is called on partitions' threads. */
    public void logDropsTo(Consumer<Drop> log) {
        dropLog = log;
    }

    /** Who hears what becomes of messages in owned buckets, or null. */
    public @Nullable QueueObserver watch() {
        return watch;
    }

    /** Notes a bucket whose owner, this node, has applied a batch. On the partition's thread. */
    public void applied(int partition, Bucket bucket) {
        OfflineDropCounts losses = bucket.takeLosses();
        if (losses.messages() > 0) {
            upkeep.lost.accept(losses);
        }
        bucket.takeDrops().forEach(dropLog);
        payloads.track(partition, bucket);
        BucketStatistics now = bucket.figures();
        BucketStatistics before = note(
                partition,
                new Replica(
                        now,
                        bucket.largePayloadBytes(),
                        bucket.duplicateBytes(),
                        true,
                        oldest(partition, bucket, now),
                        isBeyondLimits(partition, bucket),
                        bucket.tickDueMillis()));
        if (before != null) {
            report(
                    DropReason.QUEUE_FULL,
                    now.losses().byQueueLimit() - before.losses().byQueueLimit());
            report(DropReason.EXPIRED, now.losses().byExpiry() - before.losses().byExpiry());
            report(
                    DropReason.OUTBOX_FULL,
                    now.losses().wills() - before.losses().wills());
            if (now.sessions().expired() > before.sessions().expired()) {
                expired.accept(now.sessions().expired() - before.sessions().expired());
            }
        }
    }

    private long oldest(int partition, Bucket bucket, BucketStatistics now) {
        if (now.queues().messages() == 0) {
            return -1;
        }
        Replica before = replicas.get(partition);
        long nanos = System.nanoTime();
        if (before != null && before.owned && nanos - lookedAtNanos[partition] < LOOK_NANOS) {
            return before.oldestQueuedAtMillis;
        }
        lookedAtNanos[partition] = nanos;
        return bucket.oldestQueuedAtMillis();
    }

    private boolean isBeyondLimits(int partition, Bucket bucket) {
        Replica before = replicas.get(partition);
        long nanos = System.nanoTime();
        if (before != null && before.owned && nanos - comparedAtNanos[partition] < COMPARE_NANOS) {
            return before.beyondLimits;
        }
        comparedAtNanos[partition] = nanos;
        return bucket.isBeyondLimits(upkeep.expirySecondsMax);
    }

    private void report(DropReason reason, long count) {
        if (count > 0) {
            dropped.accept(reason, (int) Math.min(count, Integer.MAX_VALUE));
        }
    }

    /** Notes a bucket that this node, as a backup, has brought up to date. On the partition's thread. */
    public void replicated(int partition, Bucket bucket) {
        payloads.track(partition, bucket);
        note(
                partition,
                new Replica(
                        bucket.figures(), bucket.largePayloadBytes(), bucket.duplicateBytes(), false, -1, false, 0));
    }

    /** This node has no replica of the partition any more. */
    public void gone(int partition) {
        payloads.forget(partition);
        note(partition, null);
    }

    private @Nullable BucketStatistics note(int partition, @Nullable Replica replica) {
        Replica before = replicas.getAndSet(partition, replica);
        long added = (replica == null ? 0 : replica.unsharedBytes()) - (before == null ? 0 : before.unsharedBytes());
        if (added != 0) {
            bytes.addAndGet(added);
        }
        return before == null ? null : before.figures;
    }

    /**
     * How many bytes an owned bucket should drop so that new messages have room in it and on this node. 0 where there is room, and where the bucket has no queued
     * messages.
     */
    public long excessBytes(int partition) {
        Replica replica = replicas.get(partition);
        if (!upkeep.makesRoom
                || replica == null
                || !replica.owned
                || replica.figures.queues().messages() == 0) {
            return 0;
        }
        long held = replica.bucketBytes();
        long onNode = bytes();
        double share = (double) held / Math.max(1, onNode);
        return Math.max(excess(held, upkeep.bucketBytesMax), (long) (share * excess(onNode, bytesMax)));
    }

    private static long excess(long held, long max) {
        return isNearlyFull(held, max) ? held - max / 100 * ROOMY_PERCENT : 0;
    }

    /** Whether sessions of an owned bucket exceeded the limits at the last look, up to a minute ago. */
    public boolean isBeyondLimits(int partition) {
        Replica replica = replicas.get(partition);
        return replica != null && replica.owned && replica.beyondLimits;
    }

    /** From when on a tick has something to do in an owned bucket ({@link Bucket#tickDueMillis}); 0 where this node does not know. */
    public long tickDueMillis(int partition) {
        Replica replica = replicas.get(partition);
        return replica == null ? 0 : replica.tickDueMillis;
    }

    /** How many bytes all replicas on this node take, as their buckets estimate it. A large payload counts once. */
    public long bytes() {
        return bytes.get() + payloads.bytes();
    }

    /** How many bytes the replicas on this node may take before they refuse new messages. */
    public long bytesMax() {
        return bytesMax;
    }

    /** When the oldest message in the queues of owned buckets was published; -1 where all queues were empty. The answer is up to some seconds old. */
    public long oldestQueuedAtMillis() {
        long oldest = -1;
        for (int partition = 0; partition < replicas.length(); partition++) {
            Replica replica = replicas.get(partition);
            long at = replica == null ? -1 : replica.oldestQueuedAtMillis;
            oldest = oldest < 0 || at >= 0 && at < oldest ? at : oldest;
        }
        return oldest;
    }

    /** The sum of the owned buckets' figures. Summed over all nodes, each session and message counts once. */
    public BucketStatistics owned() {
        BucketStatistics sum = BucketStatistics.NONE;
        for (int partition = 0; partition < replicas.length(); partition++) {
            Replica replica = replicas.get(partition);
            if (replica != null && replica.owned) {
                sum = sum.plus(replica.figures);
            }
        }
        return sum;
    }
}
