package io.covey.bucket.deduplication;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.numbering.Issuer;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates publishes by recording the {@link DeduplicationId}s that this bucket has applied [exactly once]. For each source
 * it keeps the numbers at or above the source's low watermark (its floor).
 *
 * <p>A record without numbers is removed {@link #IDLE_MILLIS} after its last use. A record with numbers stays until the
 * publisher completes them, which never happens if its session is deleted first. So the bucket has its outbox
 * check unused records against their sessions. When such records exceed 1/16 of the bucket's limit, the clients with the
 * most numbers are rejected. Only the records of other issuers are evicted, if they alone exceed that share.
 */
public final class DeduplicationTable {
    /** How long to keep the record of a source that has no unfinished publishes. */
    static final long IDLE_MILLIS = 3_600_000;

    /** Records of unfinished publishes may use 1/16 of the bucket's byte limit. */
    private static final int UNFINISHED_SHARE = 16;

    private static final int RECORD_BYTES = 192;

    /** How long a record is unused before it is checked. No attempt of its publishes is in flight by then. */
    static final long UNUSED_MILLIS = 300_000;

    private static final int CHECKED_MAX = 256;

    /** In a full table, a client may hold 1/1,024 of what is left up to a quarter of the bucket's limit. */
    private static final int CLIENT_SHARE = 1_024;

    /** What a client may always hold. These numbers take about as much memory as their record. */
    static final int NUMBERS_MIN = 32;

    private final MemoryAccount memoryAccount;

    /** Sources with unfinished publishes, least recently used first. */
    private final Map<String, SourceRecord> unfinished = new LinkedHashMap<>();

    /** Sources without unfinished publishes, least recently used first. */
    private final Map<String, SourceRecord> idle = new LinkedHashMap<>();

    private final FormerPartitions former = new FormerPartitions(this);

    private long unfinishedBytes;

    /** The part of {@link #unfinishedBytes} that no client has numbered. */
    private long internalBytes;

    private long evicted;
    /** False while no record can be one of {@link #rejectInOrder}. It only saves lookups, so it is not replicated. */
    private boolean mayHaveRejections;

    public DeduplicationTable(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    /** The deduplication record of one source: its low watermark and the numbers applied at or above it. */
    static final class SourceRecord {
        private static final long[] NONE = {};

        private final long incarnation;
        private final boolean ofClient;
        private long floor;
        private long[] numbers = NONE;
        private int size;
        private long usedAtMillis;

        SourceRecord(String source, long incarnation, long floor) {
            this.ofClient = Issuer.clientIdOf(source) != null;
            this.incarnation = incarnation;
            this.floor = floor;
        }

        long incarnation() {
            return incarnation;
        }

        long floor() {
            return floor;
        }

        long usedAtMillis() {
            return usedAtMillis;
        }

        /** Returns the numbers seen at or above the floor, ascending. */
        long[] numbers() {
            return Arrays.copyOf(numbers, size);
        }

        private boolean isReplacedBy(DeduplicationId origin) {
            return origin.replaces(incarnation, size == 0 ? floor : numbers[size - 1] + 1);
        }

        private boolean contains(long number) {
            return Arrays.binarySearch(numbers, 0, size, number) >= 0;
        }

        private int countBelow(long number) {
            int place = Arrays.binarySearch(numbers, 0, size, number);
            return place >= 0 ? place : -place - 1;
        }

        private void add(long number) {
            int place = Arrays.binarySearch(numbers, 0, size, number);
            if (number < floor || place >= 0) {
                return;
            }
            int at = -place - 1;
            if (size == numbers.length) {
                numbers = Arrays.copyOf(numbers, Math.max(4, size * 2));
            }
            System.arraycopy(numbers, at, numbers, at + 1, size - at);
            numbers[at] = number;
            size++;
        }

        private void raiseFloor(long to) {
            if (to <= floor) {
                return;
            }
            floor = to;
            int below = 0;
            while (below < size && numbers[below] < to) {
                below++;
            }
            size -= below;
            System.arraycopy(numbers, below, numbers, 0, size);
        }
    }

    /** Returns whether the publish is a duplicate, or a late one from an earlier session of the same client. */
    public boolean isDuplicate(DeduplicationId origin) {
        SourceRecord seen = find(origin.source());
        if (seen == null || seen.isReplacedBy(origin)) {
            return false;
        }
        return origin.incarnation() < seen.incarnation
                || origin.number() < seen.floor
                || seen.contains(origin.number());
    }

    /** Removes the record of a source whose incarnations have no order, unless it is that of this id. */
    public void removeOtherIncarnation(DeduplicationId origin) {
        SourceRecord seen = find(origin.source());
        if (seen != null && seen.incarnation != origin.incarnation()) {
            remove(origin.source());
        }
    }

    /** Returns whether the publish is below its source's low watermark, so that an attempt has completed. */
    public boolean isFinished(DeduplicationId origin) {
        SourceRecord seen = find(origin.source());
        return seen != null
                && !seen.isReplacedBy(origin)
                && (origin.incarnation() < seen.incarnation
                        || (origin.incarnation() == seen.incarnation && origin.number() < seen.floor));
    }

    public void record(DeduplicationId origin, long nowMillis) {
        SourceRecord seen = remove(origin.source());
        if (seen == null || seen.isReplacedBy(origin)) {
            seen = new SourceRecord(origin.source(), origin.incarnation(), origin.floor());
        }
        seen.raiseFloor(origin.floor());
        seen.add(origin.number());
        put(origin.source(), seen, nowMillis);
    }

    /**
     * Returns whether a publish is from a Kafka source, a deferred queue or a republish sink, which retry whole batches.
     * Its duplicates count as matched.
     */
    public boolean isRetriedInOrder(DeduplicationId origin) {
        Issuer issuer = Issuer.ignoringSink(origin.source());
        if (issuer == Issuer.KAFKA || issuer == Issuer.REPUBLISHED_KAFKA || issuer == Issuer.DEFERRED) {
            return memoryAccount.hasFormat(ReplayedFormat.ORDERED_REJECTIONS);
        }
        return issuer.isRepublished() && memoryAccount.hasFormat(ReplayedFormat.ORDERED_REPUBLISHING);
    }

    /**
     * Returns why to reject a publish, or null. One that {@link #isRetriedInOrder} is also rejected if it would overtake an
     * unfinished one that was rejected here [message ordering].
     *
     * @param own the quota that the publish itself exceeds, or null
     */
    public @Nullable QuotaReason rejectInOrder(
            @Nullable DeduplicationId origin, @Nullable QuotaReason own, long nowMillis) {
        if (origin != null && own == null && holdsTooMany(origin)) {
            return QuotaReason.QOS2;
        }
        if (origin == null || (own == null && !mayHaveRejections) || !isRetriedInOrder(origin)) {
            return own;
        }
        DeduplicationId rejection = origin.rejection();
        if (own == null && !followsRejected(origin, rejection.source())) {
            return null;
        }
        mayHaveRejections = true;
        record(rejection, nowMillis);
        return own == null ? QuotaReason.QUEUE : own;
    }

    /**
     * Returns why to reject a publish with a {@link DeferralFence}, or null. {@link QuotaReason#TENANT} makes the shard defer
     * it for this bucket, so that rejection also applies to every retry [exactly once].
     *
     * @param own the quota that the publish itself exceeds, or null
     */
    public @Nullable QuotaReason rejectForDeferral(
            int fence, @Nullable DeduplicationId origin, @Nullable QuotaReason own, long nowMillis) {
        // The number is below the floor, so the record is idle and expires.
        DeduplicationId closed = new DeduplicationId(Issuer.DEFERRAL_FENCE.source(fence), 0, 0, 1);
        DeduplicationId rejected = origin == null ? null : origin.derive(Derivation.REJECTED_FOR_DEFERRAL);
        boolean follows =
                fence == DeferralFence.CLOSED || isDuplicate(closed) || (rejected != null && isDuplicate(rejected));
        if (!follows && own != QuotaReason.TENANT && own != QuotaReason.QUEUE) {
            return rejectInOrder(origin, own, nowMillis);
        }
        record(closed, nowMillis);
        if (rejected != null && !isDuplicate(rejected)) {
            record(rejected, nowMillis);
        }
        return QuotaReason.TENANT;
    }

    /**
     * Returns whether a client must complete earlier publishes first. Later ones do not count, so that the resend of the
     * oldest always passes.
     */
    public boolean holdsTooMany(DeduplicationId origin) {
        SourceRecord seen = exceedsQuota() && keepsIds() ? unfinished.get(origin.source()) : null;
        if (seen == null || !seen.ofClient || seen.isReplacedBy(origin)) {
            return false;
        }
        long freeBytes = memoryAccount.limits().bucketBytesMax() / 4 - unfinishedBytes;
        return seen.countBelow(origin.number()) - seen.countBelow(origin.floor())
                >= Math.max(NUMBERS_MIN, freeBytes / CLIENT_SHARE / Long.BYTES);
    }

    private boolean followsRejected(DeduplicationId origin, String key) {
        SourceRecord rejected = find(key);
        if (rejected == null) {
            return false;
        }
        if (rejected.size == 0
                || rejected.incarnation != origin.incarnation()
                || rejected.numbers[rejected.size - 1] < origin.floor()) {
            remove(key);
            return false;
        }
        // Rejected publishes are applied in order, so the latest earlier one decides.
        int place = Arrays.binarySearch(rejected.numbers, 0, rejected.size, origin.number());
        int previous = place >= 0 ? place - 1 : -place - 2;
        return previous >= 0
                && rejected.numbers[previous] >= origin.floor()
                && !isDuplicate(origin.withNumber(rejected.numbers[previous]));
    }

    /** Advances a source's low watermark and discards its numbers below it. */
    public void raiseFloor(Command.AdvanceWatermark raise, long nowMillis) {
        former.raiseFloor(raise, nowMillis);
        SourceRecord seen = find(raise.source());
        if (seen != null && seen.incarnation == raise.incarnation()) {
            remove(raise.source());
            seen.raiseFloor(raise.floor());
            put(raise.source(), seen, nowMillis);
        }
    }

    /**
     * Removes idle records that have timed out. Before {@link ReplayedFormat#KEPT_IDS}, also evicts records of unfinished
     * publishes if they exceed their quota.
     *
     * @param recordsMax the maximum number of records of each kind to remove
     */
    public void drop(long nowMillis, int recordsMax) {
        for (int i = 0; i < recordsMax && !idle.isEmpty(); i++) {
            Map.Entry<String, SourceRecord> oldest = first(idle);
            if (oldest.getValue().usedAtMillis + IDLE_MILLIS > nowMillis) {
                break;
            }
            remove(oldest.getKey());
        }
        for (int i = 0; i < recordsMax && exceedsQuota() && !keepsIds(); i++) {
            remove(first(unfinished).getKey());
            evicted++;
        }
    }

    /**
     * Adds a watermark for each of the oldest unused records, which is valid if the client has no unfinished publish. Those
     * records count as used again.
     */
    public void collectUnused(long nowMillis, List<Command.AdvanceWatermark> unused) {
        for (int i = 0; i < CHECKED_MAX && checkDueMillis() <= nowMillis; i++) {
            String source = first(unfinished).getKey();
            boolean evicts = internalBytes > quotaBytes();
            SourceRecord seen = Objects.requireNonNull(remove(source));
            if (seen.ofClient) {
                unused.add(new Command.AdvanceWatermark(source, seen.incarnation, seen.numbers[seen.size - 1] + 1));
            }
            if (seen.ofClient || !evicts) {
                put(source, seen, nowMillis);
            } else {
                evicted++;
            }
        }
    }

    private long checkDueMillis() {
        return unfinishedBytes > quotaBytes() / 2 && keepsIds()
                ? first(unfinished).getValue().usedAtMillis + UNUSED_MILLIS
                : Message.NEVER;
    }

    private boolean keepsIds() {
        return memoryAccount.hasFormat(ReplayedFormat.KEPT_IDS);
    }

    private long quotaBytes() {
        return memoryAccount.limits().bucketBytesMax() / UNFINISHED_SHARE;
    }

    private boolean exceedsQuota() {
        return unfinishedBytes > quotaBytes();
    }

    /** Returns the time at which {@link #drop} or {@link #collectUnused} next has work, or {@link Message#NEVER}. */
    public long dropDueMillis() {
        if (exceedsQuota() && !keepsIds()) {
            return 0;
        }
        return Math.min(
                checkDueMillis(), idle.isEmpty() ? Message.NEVER : first(idle).getValue().usedAtMillis + IDLE_MILLIS);
    }

    /** Returns how many records of unfinished publishes were evicted because they exceeded their quota. */
    public long evicted() {
        return evicted;
    }

    void countEvicted() {
        evicted++;
    }

    Map<String, SourceRecord> unfinished() {
        return unfinished;
    }

    Map<String, SourceRecord> idle() {
        return idle;
    }

    /** Restores a record from a snapshot, which lists the least recently used first. */
    void restore(String source, long incarnation, long floor, long usedAtMillis, long[] numbers) {
        SourceRecord seen = new SourceRecord(source, incarnation, floor);
        seen.numbers = numbers;
        seen.size = numbers.length;
        put(source, seen, usedAtMillis);
        former.restored(source);
        mayHaveRejections |= Derivation.REJECTION.matches(source);
    }

    /** Returns the records from before a change of the partition count. */
    public FormerPartitions former() {
        return former;
    }

    public boolean isEmpty() {
        return unfinished.isEmpty() && idle.isEmpty();
    }

    /** Returns a new table with this one's records of unfinished publishes. */
    public DeduplicationTable copyUnfinished() {
        DeduplicationTable copy = new DeduplicationTable(memoryAccount);
        unfinished.forEach((source, seen) ->
                copy.restore(source, seen.incarnation, seen.floor, seen.usedAtMillis, seen.numbers()));
        return copy;
    }

    /** Removes all records, and releases their memory. */
    public void clear() {
        removeIf(source -> true);
    }

    void removeIf(Predicate<String> source) {
        Stream.concat(unfinished.keySet().stream(), idle.keySet().stream())
                .filter(source)
                .toList()
                .forEach(this::remove);
    }

    private @Nullable SourceRecord find(String source) {
        SourceRecord seen = unfinished.get(source);
        return seen != null ? seen : idle.get(source);
    }

    private @Nullable SourceRecord remove(String source) {
        SourceRecord seen = unfinished.remove(source);
        if (seen != null) {
            unfinishedBytes -= bytes(source, seen);
            internalBytes -= seen.ofClient ? 0 : bytes(source, seen);
        } else {
            seen = idle.remove(source);
        }
        if (seen != null) {
            memoryAccount.add(-bytes(source, seen));
        }
        return seen;
    }

    private void put(String source, SourceRecord seen, long nowMillis) {
        seen.usedAtMillis = nowMillis;
        memoryAccount.add(bytes(source, seen));
        if (seen.size > 0) {
            unfinished.put(source, seen);
            unfinishedBytes += bytes(source, seen);
            internalBytes += seen.ofClient ? 0 : bytes(source, seen);
        } else {
            idle.put(source, seen);
        }
    }

    private static Map.Entry<String, SourceRecord> first(Map<String, SourceRecord> records) {
        Iterator<Map.Entry<String, SourceRecord>> entries = records.entrySet().iterator();
        return entries.next();
    }

    private static long bytes(String source, SourceRecord seen) {
        return RECORD_BYTES + 2L * source.length() + (long) Long.BYTES * seen.size;
    }

    public void writeSnapshot(ByteWriter out) {
        out.varLong(evicted).varInt(unfinished().size() + idle().size());
        unfinished().forEach((source, seen) -> write(source, seen, out));
        idle().forEach((source, seen) -> write(source, seen, out));
    }

    private static void write(String source, SourceRecord seen, ByteWriter out) {
        out.string(source).varLong(seen.incarnation()).varLong(seen.floor()).i64(seen.usedAtMillis());
        ListCodec.writeLongs(seen.numbers(), out);
    }

    public void readSnapshot(ByteReader in) {
        evicted = in.varLong();
        for (int i = ListCodec.count(in); i > 0; i--) {
            restore(in.string(), in.varLong(), in.varLong(), in.i64(), ListCodec.readLongs(in));
        }
    }
}
