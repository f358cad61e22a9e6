package io.covey.storage.disk;

import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;

/** Tracks the disk operations that have not returned, which no histogram of durations can show. Thread-safe. */
public final class DiskActivity {
    /** For disks whose activity nothing reads. */
    public static final DiskActivity UNOBSERVED = new DiskActivity();

    /** A device that writes at this speed, about 16 MB/s, is busy rather than stalled. */
    private static final long BYTES_PER_MILLI_MIN = 16 << 10;

    private static final long ALLOWANCE_MILLIS_MAX = 30_000;

    private final Set<Pending> pending = ConcurrentHashMap.newKeySet();
    private final AtomicLong unsyncedBytes = new AtomicLong();
    private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);

    /** The kind of an operation. */
    public enum Kind {
        /** A write to the log or a snapshot, which normally ends in the page cache. */
        WRITE,
        /** The fsync of the log and of the snapshots that it builds on. */
        SYNC,
        /** A write of queue files, including their fsync. */
        SPILL,
        /** A read of queue files. */
        READ
    }

    /** An operation that has begun. Its caller must end it, also after a failure. */
    public final class Pending {
        private final Kind kind;
        private final long bytes;
        private final long beganNanos = System.nanoTime();
        private final long unsyncedBefore = unsyncedBytes.get();

        private Pending(Kind kind, long bytes) {
            this.kind = kind;
            this.bytes = bytes;
        }

        public void end() {
            pending.remove(this);
            slowestNanos.accumulate(System.nanoTime() - beganNanos);
            if (kind == Kind.SYNC) {
                unsyncedBytes.addAndGet(-unsyncedBefore);
            }
        }
    }

    /** Records the start of an operation that writes this many bytes. */
    public Pending begin(Kind kind, long bytes) {
        unsyncedBytes.addAndGet(bytes);
        Pending operation = new Pending(kind, bytes);
        pending.add(operation);
        return operation;
    }

    /** Returns the age of the oldest pending operation of a kind, or 0 if there is none. */
    public long oldestMillis(Kind kind) {
        long now = System.nanoTime();
        return pending.stream()
                .filter(operation -> operation.kind == kind)
                .mapToLong(operation -> Math.max(1, TimeUnit.NANOSECONDS.toMillis(now - operation.beganNanos)))
                .max()
                .orElse(0);
    }

    /** Returns {@link #oldestMillis}, less the time that a slow device needs for the data that is not synced yet. */
    public long overdueMillis(Kind kind) {
        // A sync of the log resets the unsynced bytes, although a large write to another file may still run.
        long bytes = Math.max(
                unsyncedBytes.get(),
                pending.stream().mapToLong(operation -> operation.bytes).sum());
        return Math.max(0, oldestMillis(kind) - Math.min(bytes / BYTES_PER_MILLI_MIN, ALLOWANCE_MILLIS_MAX));
    }

    /** Returns the longest duration among the operations that are pending, or have ended since the last call. */
    public long takeSlowestMillis() {
        return Arrays.stream(Kind.values())
                .mapToLong(this::oldestMillis)
                .reduce(TimeUnit.NANOSECONDS.toMillis(slowestNanos.getThenReset()), Math::max);
    }
}
