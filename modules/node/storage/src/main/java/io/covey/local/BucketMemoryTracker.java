package io.covey.local;

import io.covey.broker.memory.NodeAccount;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.eviction.OfflineDropCounts;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.storage.format.HeapSize;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the memory use of all bucket replicas on this node, and derives the memory pressure level from it. Each
 * partition thread publishes its bucket's statistics after every batch, so readers never block it. An idle bucket still
 * gets a batch every few seconds. Thread-safe.
 */
public final class BucketMemoryTracker {
    private static final Logger LOG = LoggerFactory.getLogger(BucketMemoryTracker.class);

    /**
     * The interval between the slices of the scan for the oldest message.
     */
    private static final long SCAN_NANOS = 5_000_000_000L;

    private static final int SCANNED_AT_TAKEOVER_MAX = 1_024;

    /**
     * The interval between checks of the sessions against the limits. It can be long, because a change of the limits
     * also triggers a check.
     */
    private static final long COMPARE_NANOS = 60_000_000_000L;

    /** The high watermark, in percent of a limit, above which all waiting messages spill. */
    private static final int HIGH_WATERMARK_PERCENT = 90;

    /** The low watermark, in percent of a limit, above which the larger buckets spill. */
    private static final int LOW_WATERMARK_PERCENT = 80;

    /** Messages may exceed the limit by this fraction of it while an eviction from memory catches up. */
    private static final int EVICTION_LAG_DIVISOR = 8;

    private final long bytesMax;
    private final EvictionPolicy eviction;
    private volatile long expirySecondsMax;
    private final ObjIntConsumer<DropReason> dropped;
    private final LongConsumer expired;
    private final AtomicReferenceArray<@Nullable ReplicaUsage> replicas;
    private volatile long lastWorkMillis;
    private final SharedPayloads payloads;
    private final DeliveryMemory delivery;
    private final StateSizes state;
    private final ReplicaMemory memory;
    private final FailoverReserve reserve;

    /** The bytes of all replicas without their large payloads. */
    private final AtomicLong bytes = new AtomicLong();

    private volatile @Nullable QueueObserver observer;
    private volatile Consumer<DropReport> dropLog = drop -> {};
    private volatile BooleanSupplier spills = () -> false;
    private volatile BooleanSupplier nothingToEvict = () -> true;
    private volatile @Nullable ReplicaShare share;
    private volatile BooleanSupplier limitsKnown = () -> true;
    private volatile @Nullable BucketLimits limits;
    private volatile @Nullable BucketLimits limitsWithoutDrops;
    private volatile boolean evicts;

    /**
     * The {@link System#nanoTime} of each partition's last scan for the oldest message. Each slot is confined to its
     * partition's thread.
     */
    private final long[] scannedAtNanos;

    /** The time of each partition's last check against the limits. Each slot is confined to its partition's thread. */
    private final long[] comparedAtNanos;

    /** The limits of each partition's last check. Each slot is confined to its partition's thread. */
    private final @Nullable BucketLimits[] comparedWith;

    private final long[] comparedExpirySeconds;

    /**
     * The eviction policy for offline sessions.
     *
     * @param evicts whether their queued messages are evicted in favour of new messages
     * @param evicted receives the eviction counts, on partition threads
     * @param bucketBytesMax the maximum size of one bucket
     * @param expirySecondsMax the maximum Session Expiry Interval
     */
    public record EvictionPolicy(
            boolean evicts, Consumer<OfflineDropCounts> evicted, long bucketBytesMax, long expirySecondsMax) {
        /** Never evicts messages of offline sessions. */
        public static final EvictionPolicy NONE =
                new EvictionPolicy(false, losses -> {}, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * The last published statistics of one replica.
     *
     * @param oldestQueuedAtMillis the publish time of the oldest message at the last scan, or -1 if the queues were
     *     empty
     */
    private record ReplicaUsage(
            BucketStatistics statistics,
            long largePayloadBytes,
            long exemptBytes,
            long inFlightBytes,
            long spillableBytes,
            boolean owned,
            long oldestQueuedAtMillis,
            boolean overLimits,
            long tickDueMillis) {
        /** Returns the bytes that count towards the limit of one bucket. */
        long bucketBytes() {
            return statistics.bytes() - exemptBytes;
        }

        long unsharedBytes() {
            return statistics.bytes() - largePayloadBytes;
        }
    }

    /**
     * Creates a tracker without eviction.
     *
     * @param bytesMax the memory limit for buckets on this node. Messages also have a reserve above it
     * @param dropped receives the drop counts of owned buckets, on partition threads
     */
    public BucketMemoryTracker(int partitions, long bytesMax, ObjIntConsumer<DropReason> dropped) {
        this(partitions, bytesMax, dropped, count -> {}, EvictionPolicy.NONE);
    }

    /**
     * Creates a tracker with the given eviction policy.
     *
     * @param expired receives the number of expired sessions in owned buckets, on partition threads
     */
    public BucketMemoryTracker(
            int partitions,
            long bytesMax,
            ObjIntConsumer<DropReason> dropped,
            LongConsumer expired,
            EvictionPolicy eviction) {
        this.eviction = eviction;
        this.expirySecondsMax = eviction.expirySecondsMax;
        this.expired = expired;
        this.bytesMax = bytesMax;
        this.dropped = dropped;
        this.replicas = new AtomicReferenceArray<>(partitions);
        this.payloads = new SharedPayloads(partitions);
        this.delivery = new DeliveryMemory(partitions, bytesMax);
        long ceiling = FailoverReserve.ceilingOf(Runtime.getRuntime().maxMemory());
        this.reserve = new FailoverReserve(partitions, bytesMax, ceiling, this::bytes, () -> spills.getAsBoolean());
        this.state = new StateSizes(partitions, payloads);
        this.memory =
                new ReplicaMemory(this, state, bytesMax, Runtime.getRuntime().maxMemory());
        this.scannedAtNanos = new long[partitions];
        this.comparedAtNanos = new long[partitions];
        this.comparedWith = new BucketLimits[partitions];
        this.comparedExpirySeconds = new long[partitions];
        this.evicts = eviction.evicts;
    }

    /**
     * Sets the limits that owned buckets use from their next batch on.
     *
     * @param evicting replaces {@link EvictionPolicy#evicts}
     */
    public void setLimits(BucketLimits active, boolean evicting) {
        limitsWithoutDrops = active.withoutDrops();
        limits = active;
        evicts = evicting;
    }

    /** Sets the maximum Session Expiry Interval, above which a bucket exceeds its limits. */
    public void limitExpiry(long seconds) {
        expirySecondsMax = seconds;
    }

    /**
     * Suspends queue limits and eviction while the condition is false. A node owns buckets before it has read the
     * cluster's overrides, and must not drop messages by the limits in its file.
     */
    public void dropOnlyIf(BooleanSupplier areLimitsKnown) {
        limitsKnown = areLimitsKnown;
    }

    /** Returns the limits for the next batch of an owned bucket, or null if none were set. */
    public @Nullable BucketLimits limits() {
        return limitsKnown.getAsBoolean() ? limits : limitsWithoutDrops;
    }

    /** Like {@link #limits()}, with the shares that the bucket must not grow. Call it on the partition's thread. */
    public @Nullable BucketLimits limits(int partition) {
        if (memory.levelForMessages(countedBytes()) >= bytesMax && !evictsFromMemory()) {
            memory.logFull();
        }
        BucketLimits active = limits();
        return active == null ? null : memory.restrict(partition, active);
    }

    public NodeAccount account() {
        return memory.account();
    }

    /** Adds the spilled messages that are not written yet to the account. The supplier must not block. */
    void measureChunks(LongSupplier bytes) {
        memory.measureChunks(bytes);
    }

    public DeliveryMemory delivery() {
        return delivery;
    }

    public FailoverReserve reserve() {
        return reserve;
    }

    /** Returns the current memory pressure level for the owned buckets. */
    public MemoryPressure pressure() {
        return pressure(bytes(), 0, 0);
    }

    /**
     * Returns the memory pressure level for applying this batch. Its large payloads must fit before they are stored,
     * and count once, so the result is the same for the first and the last partition that receives a message.
     */
    public MemoryPressure pressure(Batch batch) {
        return pressure(batch, 0);
    }

    /** Returns whether the batch would fit without the messages that can spill, up to half of the reserve. */
    boolean fitsAfterSpilling(Batch batch) {
        long freed = Math.min(sum(ReplicaUsage::spillableBytes), bytesMax / NodeAccount.RESERVE_DIVISOR / 2);
        return pressure(batch, freed) == MemoryPressure.ALL;
    }

    private MemoryPressure pressure(Batch batch, long freed) {
        List<byte[]> carried = batch.largePayloads();
        if (carried.isEmpty()) {
            return pressure(bytes(), 0, freed);
        }
        List<byte[]> distinct = carried.stream().distinct().toList();
        long added = distinct.stream().mapToLong(HeapSize::of).sum();
        return pressure(bytes.get() + payloads.bytesExcept(distinct), added, freed);
    }

    private MemoryPressure pressure(long total, long added, long freed) {
        if (reserve.isExhausted(total)) {
            return MemoryPressure.NOTHING;
        }
        long held = Math.max(0, total - reserve.exemptBytes(total) - freed);
        // Queues that cannot spill may come from a larger node, and their consumers must still connect.
        if (held >= bytesMax + bytesMax / 4
                && (held >= bytesMax + bytesMax / 5 * 2 || !isInherited() || spills.getAsBoolean())) {
            return MemoryPressure.NOTHING;
        }
        long level = memory.levelForMessages(held) + added;
        return level < bytesMax || (level < bytesMax + bytesMax / EVICTION_LAG_DIVISOR && evictsFromMemory())
                ? MemoryPressure.ALL
                : MemoryPressure.SESSIONS;
    }

    /** Returns whether the operator prefers evicting messages to rejecting publishers. */
    boolean evicts() {
        return evicts;
    }

    /** Returns whether messages may be evicted now. */
    boolean mayEvict() {
        return limitsKnown.getAsBoolean() && evicts;
    }

    /**
     * Connects the state of the node's queues.
     *
     * @param spilling whether messages can move to disk
     * @param exhausted whether the last eviction could not get below a limit
     */
    void followQueues(BooleanSupplier spilling, BooleanSupplier exhausted) {
        spills = spilling;
        nothingToEvict = exhausted;
    }

    private boolean evictsFromMemory() {
        return mayEvict() && !spills.getAsBoolean() && !nothingToEvict.getAsBoolean() && !isInherited();
    }

    /** Reports each bucket to the share, which notices when replicas arrive. */
    void reportTo(ReplicaShare ofNode) {
        share = ofNode;
    }

    private boolean isInherited() {
        ReplicaShare known = share;
        return known != null && known.isMemoryInherited();
    }

    private void observe(int partition, Bucket bucket) {
        ReplicaShare known = share;
        if (known != null) {
            known.observe(bucket, partition);
        }
    }

    /** Estimates whether unacknowledged large messages take half of the memory limit. */
    boolean isHalfHeldByLargeDeliveries() {
        return payloads.bytes() > bytesMax / 2 && inFlightBytes() > bytesMax / 2;
    }

    long inFlightBytes() {
        return sum(ReplicaUsage::inFlightBytes);
    }

    private long sum(ToLongFunction<ReplicaUsage> size) {
        return IntStream.range(0, replicas.length())
                .mapToObj(replicas::get)
                .mapToLong(replica -> replica == null ? 0 : size.applyAsLong(replica))
                .sum();
    }

    boolean isNearlyFullForMessages() {
        return isNearlyFull(memory.levelForMessages(countedBytes()), bytesMax);
    }

    /** Returns whether queues may be read from disk. On a full node, they wait only for earlier messages to leave. */
    boolean mayLoad() {
        return pressure() != MemoryPressure.NOTHING || !memory.isHeldByDeliveries();
    }

    /** Includes the failover reserve, so that messages spill instead of filling it. */
    boolean isAboveLowWatermark() {
        return bytes() + memory.displacedBytes() > bytesMax / 100 * LOW_WATERMARK_PERCENT;
    }

    /** Returns whether the node is above the high watermark, or the partition's bucket above the low one. */
    boolean isShort(int partition) {
        ReplicaUsage replica = replicas.get(partition);
        return isNearlyFull(countedBytes(), bytesMax)
                || isNearlyFullForMessages()
                || replica != null && replica.bucketBytes() > eviction.bucketBytesMax / 100 * LOW_WATERMARK_PERCENT;
    }

    private static boolean isNearlyFull(long held, long max) {
        return held >= max / 100 * HIGH_WATERMARK_PERCENT;
    }

    /**
     * Sets the observer for message tracing, or null for none. It takes effect with each owned bucket's next batch.
     * Thread-safe.
     */
    public void setObserver(@Nullable QueueObserver now) {
        observer = now;
    }

    /** Sets the logger for acknowledged messages that owned buckets drop. It is called on partition threads. */
    public void logDropsTo(Consumer<DropReport> log) {
        dropLog = log;
    }

    /** Returns the observer for message tracing, or null. */
    public @Nullable QueueObserver observer() {
        return observer;
    }

    /** Updates the statistics after this node has applied a batch as the owner. Call it on the partition's thread. */
    public void applied(int partition, Bucket bucket) {
        observe(partition, bucket);
        // Every partition thread writes this field, so it is kept to the second.
        if (bucket.lastWorkMillis() - lastWorkMillis >= 1_000) {
            lastWorkMillis = bucket.lastWorkMillis();
        }
        OfflineDropCounts losses = bucket.takeEvictionCounts();
        if (losses.messages() > 0) {
            eviction.evicted.accept(losses);
        }
        bucket.takeDrops().forEach(this::report);
        if (bucket.isDeliveryThrottled()) {
            delivery.countThrottledBatch();
        }
        ReplicaUsage earlier = replicas.get(partition);
        if (earlier == null || !earlier.owned) {
            logInheritedDrops(partition, bucket);
        }
        payloads.track(partition, bucket);
        delivery.track(partition, bucket.deliveryBytes(), bucket.stalledDeliveryBytes());
        state.track(partition, bucket);
        BucketStatistics now = bucket.statistics();
        reserve.track(partition, now.bytes(), bucket.spilled().spillableBytes());
        BucketStatistics before = update(
                partition,
                new ReplicaUsage(
                        now,
                        bucket.largePayloadBytes(),
                        bucket.exemptBytes(),
                        bucket.inFlightBytes(),
                        bucket.spilled().spillableBytes(),
                        true,
                        oldest(partition, bucket, now),
                        exceedsLimits(partition, bucket),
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

    private static void logInheritedDrops(int partition, Bucket bucket) {
        for (DropReport drop : bucket.takeInheritedDrops()) {
            LOG.info(
                    "the previous owner of a partition may not have logged its last drops; partition={} count={} reason={}",
                    partition,
                    drop.count(),
                    drop.cause().reason());
        }
    }

    private long oldest(int partition, Bucket bucket, BucketStatistics now) {
        if (now.queues().messages() == 0) {
            return -1;
        }
        ReplicaUsage before = replicas.get(partition);
        long nanos = System.nanoTime();
        if (before != null && before.owned && nanos - scannedAtNanos[partition] < SCAN_NANOS) {
            return before.oldestQueuedAtMillis;
        }
        if (before != null && !before.owned && now.sessions().all() > SCANNED_AT_TAKEOVER_MAX) {
            // A failover promotes many backups together. Their scans start later, each at another time.
            scannedAtNanos[partition] = nanos - SCAN_NANOS / 2 * partition / scannedAtNanos.length;
            return -1;
        }
        scannedAtNanos[partition] = nanos;
        return bucket.oldestQueuedAtMillis();
    }

    private boolean exceedsLimits(int partition, Bucket bucket) {
        if (!limitsKnown.getAsBoolean()) {
            comparedWith[partition] = null;
            return false;
        }
        BucketLimits active = limits;
        long expirySeconds = expirySecondsMax;
        ReplicaUsage before = replicas.get(partition);
        long nanos = System.nanoTime();
        if (before != null
                && before.owned
                && nanos - comparedAtNanos[partition] < COMPARE_NANOS
                && expirySeconds == comparedExpirySeconds[partition]
                && Objects.equals(active, comparedWith[partition])) {
            return before.overLimits;
        }
        comparedAtNanos[partition] = nanos;
        comparedWith[partition] = active;
        comparedExpirySeconds[partition] = expirySeconds;
        return bucket.exceedsLimits(active, expirySeconds);
    }

    private void report(DropReport drop) {
        dropLog.accept(drop);
        if (drop.cause().label() == DropReason.DELETED) { // the bucket's replicated counters have the other labels
            report(DropReason.DELETED, drop.count());
        }
    }

    private void report(DropReason reason, long count) {
        if (count > 0) {
            dropped.accept(reason, (int) Math.min(count, Integer.MAX_VALUE));
        }
    }

    /** Updates the statistics after this node has updated a bucket as a backup. Call it on the partition's thread. */
    public void replicated(int partition, Bucket bucket) {
        observe(partition, bucket);
        payloads.track(partition, bucket);
        delivery.track(partition, bucket.deliveryBytes(), bucket.stalledDeliveryBytes());
        state.track(partition, bucket);
        BucketStatistics now = bucket.statistics();
        reserve.track(partition, now.bytes(), bucket.spilled().spillableBytes());
        update(
                partition,
                new ReplicaUsage(
                        now,
                        bucket.largePayloadBytes(),
                        bucket.exemptBytes(),
                        bucket.inFlightBytes(),
                        bucket.spilled().spillableBytes(),
                        false,
                        -1,
                        false,
                        0));
    }

    /** Removes the statistics of a partition of which this node no longer has a replica. */
    public void removed(int partition) {
        payloads.forget(partition);
        delivery.track(partition, 0, 0);
        state.track(partition, null);
        update(partition, null);
        reserve.forget(partition);
    }

    private @Nullable BucketStatistics update(int partition, @Nullable ReplicaUsage replica) {
        ReplicaUsage before = replicas.getAndSet(partition, replica);
        long added = (replica == null ? 0 : replica.unsharedBytes()) - (before == null ? 0 : before.unsharedBytes());
        if (added != 0) {
            bytes.addAndGet(added);
        }
        return before == null ? null : before.statistics;
    }

    /** Returns the messages of this node's own replicas, and what sessions and connections leave to them. */
    MessageMemory messagesOfNode() {
        return memory.messages(countedBytes());
    }

    /** Returns the messages of one replica, and what its sessions leave to them. */
    MessageMemory messagesOf(int partition) {
        ReplicaUsage replica = replicas.get(partition);
        long messages =
                replica == null ? 0 : Math.min(replica.bucketBytes(), replica.spillableBytes + replica.inFlightBytes);
        long others = replica == null ? 0 : replica.bucketBytes() - messages;
        return new MessageMemory(messages, Math.max(1, eviction.bucketBytesMax - others));
    }

    long bucketBytesMax() {
        return eviction.bucketBytesMax;
    }

    boolean hasReplica(int partition) {
        return replicas.get(partition) != null;
    }

    /** Returns whether this node owns a partition, and messages are queued in it. */
    boolean ownsMessages(int partition) {
        ReplicaUsage replica = replicas.get(partition);
        return replica != null && replica.owned && replica.statistics.queues().messages() > 0;
    }

    /** Returns whether sessions of an owned bucket exceeded the limits at the last check, up to a minute ago. */
    public boolean exceedsLimits(int partition) {
        ReplicaUsage replica = replicas.get(partition);
        return replica != null && replica.owned && replica.overLimits;
    }

    /** Returns the latest {@link Bucket#lastWorkMillis} of the buckets that this node has owned. Thread-safe. */
    public long lastWorkMillis() {
        return lastWorkMillis;
    }

    /** Returns the last {@link Bucket#tickDueMillis} of an owned bucket, or 0 if it is unknown. */
    public long tickDueMillis(int partition) {
        ReplicaUsage replica = replicas.get(partition);
        return replica == null ? 0 : replica.tickDueMillis;
    }

    /** Returns the estimated size of all replicas on this node in bytes. A large payload counts once. */
    public long bytes() {
        return bytes.get() + payloads.bytes();
    }

    /** Returns the part of {@link #bytes} that is not queued messages. */
    long stateBytes() {
        return state.bytes();
    }

    /** Returns how much of their limit the sessions and other state take. New ones are rejected from 1. */
    public double stateRatio() {
        return (double) reserve.ownPart(state.bytes()) / reserve.stateBytesMax();
    }

    /** Returns the part of {@link #bytes} that counts towards the limit. */
    private long countedBytes() {
        long total = bytes();
        return total - reserve.exemptBytes(total);
    }

    /** Returns the memory limit above which the replicas on this node reject new messages. */
    public long bytesMax() {
        return bytesMax;
    }

    /**
     * Returns the publish time of the oldest queued message in the owned buckets, or -1 if all queues were empty. The
     * value can be a few seconds old.
     */
    public long oldestQueuedAtMillis() {
        long oldest = -1;
        for (int partition = 0; partition < replicas.length(); partition++) {
            ReplicaUsage replica = replicas.get(partition);
            long at = replica == null ? -1 : replica.oldestQueuedAtMillis;
            oldest = oldest < 0 || at >= 0 && at < oldest ? at : oldest;
        }
        return oldest;
    }

    /**
     * Returns the total statistics of the owned buckets. Summing this over all nodes counts each session and message
     * once.
     */
    public BucketStatistics owned() {
        BucketStatistics sum = BucketStatistics.NONE;
        for (int partition = 0; partition < replicas.length(); partition++) {
            ReplicaUsage replica = replicas.get(partition);
            if (replica != null && replica.owned) {
                sum = sum.plus(replica.statistics);
            }
        }
        return sum;
    }
}
