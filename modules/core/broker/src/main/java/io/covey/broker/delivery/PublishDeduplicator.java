package io.covey.broker.delivery;

import io.covey.bucket.command.DeduplicationId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Tracks the numbered publishes that this shard has delivered, to drop duplicates [exactly once]. A publish is resent
 * when a QoS 2 publisher resumes its session on another node, or when another node completes an outbox. Confined to the
 * shard's event loop.
 *
 * <p>Each publish carries the lowest number that may still be resent, and so does a marker after a publisher's last
 * PUBREL. A source with nothing left to resend is soon evicted. The others are kept until they exceed their memory, or
 * an {@link UnfinishedFlowMonitor} finds them finished.
 */
public final class PublishDeduplicator {
    /** How many finished sources are kept, against an attempt that is still in flight. */
    static final int FINISHED_MAX = 8_192;

    /** The memory that unfinished sources always have. Only what exceeds it is charged. */
    static final long BASE_BYTES = 4 << 20;

    private static final int SOURCE_BYTES = 320;
    private static final int NUMBER_BYTES = 64;

    // Least recently used first.
    private final SequencedMap<String, SourceRecord> finished = new LinkedHashMap<>();
    private final SequencedMap<String, SourceRecord> unfinished = new LinkedHashMap<>();

    private final LongSupplier extraBytesMax;
    private final LongConsumer charge;
    private long unfinishedBytes;
    private long chargedBytes;
    private long ticks;

    /** The publishes of one source. */
    private static final class SourceRecord {
        private final long incarnation;
        private final Set<Long> numbers = new HashSet<>();
        private long floor;
        /** The lowest number above all that have arrived. */
        private long end;

        private long usedAtTick;

        private SourceRecord(long incarnation) {
            this.incarnation = incarnation;
        }

        /** Adds a publish of this incarnation, and returns whether it is new. */
        private boolean add(DeduplicationId origin) {
            end = Math.max(end, origin.number() + 1);
            if (origin.floor() > floor) {
                floor = origin.floor();
                numbers.removeIf(number -> number < floor);
            }
            return origin.number() >= floor && numbers.add(origin.number());
        }
    }

    /** Creates a deduplicator that uses at most {@link #BASE_BYTES}. */
    public PublishDeduplicator() {
        this(() -> 0, _ -> {});
    }

    /**
     * @param extraBytesMax the memory for unfinished sources beyond {@link #BASE_BYTES}
     * @param charge receives the changes of its use
     */
    public PublishDeduplicator(LongSupplier extraBytesMax, LongConsumer charge) {
        this.extraBytesMax = extraBytesMax;
        this.charge = charge;
    }

    /** Records a publish or a marker, and returns whether it is a duplicate. */
    public boolean isDuplicate(DeduplicationId origin) {
        String source = origin.source();
        SourceRecord seen = unfinished.remove(source);
        if (seen != null) {
            unfinishedBytes -= bytesOf(source, seen);
        } else {
            seen = finished.remove(source);
        }
        if (seen == null || origin.replaces(seen.incarnation, seen.end)) {
            seen = new SourceRecord(origin.incarnation());
        }
        // A lower incarnation is that of a session that has since ended.
        boolean isNew = seen.incarnation == origin.incarnation() && seen.add(origin);
        if (seen.numbers.isEmpty()) {
            finished.put(source, seen);
        } else {
            seen.usedAtTick = ticks;
            unfinished.put(source, seen);
            unfinishedBytes += bytesOf(source, seen);
        }
        evict();
        return !isNew;
    }

    boolean isCharged() {
        return chargedBytes > 0;
    }

    /**
     * Ages the unfinished sources, and visits the oldest that are unused. Those count as used again.
     *
     * @param unused receives a source, and a task that finishes the publishes that it has recorded so far
     */
    void tick(int unusedTicks, int visitsMax, BiConsumer<String, Runnable> unused) {
        ticks++;
        for (int i = 0; i < visitsMax && !unfinished.isEmpty(); i++) {
            String source = unfinished.firstEntry().getKey();
            SourceRecord seen = unfinished.firstEntry().getValue();
            if (ticks - seen.usedAtTick < unusedTicks) {
                return;
            }
            seen.usedAtTick = ticks;
            unfinished.putLast(source, seen);
            DeduplicationId marker = new DeduplicationId(source, seen.incarnation, seen.end - 1, seen.end);
            unused.accept(source, () -> {
                SourceRecord current = unfinished.get(source);
                if (current != null && current.incarnation == marker.incarnation()) {
                    isDuplicate(marker);
                }
            });
        }
    }

    private void evict() {
        if (finished.size() > FINISHED_MAX) {
            finished.pollFirstEntry();
        }
        while (unfinishedBytes > BASE_BYTES && unfinishedBytes - BASE_BYTES > extraBytesMax.getAsLong()) {
            var oldest = unfinished.pollFirstEntry();
            unfinishedBytes -= bytesOf(oldest.getKey(), oldest.getValue());
        }
        long extra = Math.max(0, unfinishedBytes - BASE_BYTES);
        if (extra != chargedBytes) {
            charge.accept(extra - chargedBytes);
            chargedBytes = extra;
        }
    }

    private static long bytesOf(String source, SourceRecord seen) {
        return SOURCE_BYTES + 2L * source.length() + (long) NUMBER_BYTES * seen.numbers.size();
    }
}
