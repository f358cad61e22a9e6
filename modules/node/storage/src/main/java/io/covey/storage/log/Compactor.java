package io.covey.storage.log;

import io.covey.bucket.Bucket;
import io.covey.protocol.pacing.LogThrottle;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.StorageStatistics;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskReserve;
import io.covey.storage.format.SnapshotFile;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the log and monitors free disk space on a background thread. When the log outgrows the snapshots, it writes
 * a new snapshot of each bucket and deletes the older segments. This keeps the directory below about three times the
 * size of the buckets. It also writes the snapshots that the {@link SnapshotSchedule} selects.
 *
 * <p>Only a partition's thread may read its bucket, so that thread serializes the bucket on request
 * ({@link #offer}), and the compactor writes and syncs the result.
 */
final class Compactor {
    private static final long PERIOD_MILLIS = 200;

    /**
     * The polling interval while the log is not growing. Polling continues because other programs can fill the disk
     * too.
     */
    private static final long QUIET_PERIOD_MILLIS = 1_000;

    /** How long to wait for an idle partition to supply its snapshot before moving on to the next. */
    private static final long SNAPSHOT_TIMEOUT_MILLIS = 5_000;

    /** A loaded message takes space in the log and in a snapshot, and as much again for the backups of other nodes. */
    private static final int LOAD_DIVISOR = 4;

    /** A byte of log raises {@link #compactionBytes} by less than this many bytes. */
    private static final int RESERVE_BYTES_PER_LOG_BYTE = 2;

    /** A nearly full disk can change its state several times a second. */
    private static final int STATE_LINES_PER_MINUTE = 3;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.Compactor");

    private final Disk disk;
    private final SegmentLog log;
    private final ChunkStore chunks;
    private final DiskReserve reserve;
    private final StorageSettings settings;
    private final StorageEvents events;
    private final PartitionFiles[] filesOf;
    private final ManifestWriter manifest;
    private final SnapshotSchedule schedule;
    private final DamagedFiles damaged;
    private final Thread thread = new Thread(this::run, "covey-snapshots");
    private final Object lock = new Object();
    private final Object reserveLock = new Object();
    private final Map<Integer, Long> dropped = new ConcurrentHashMap<>();
    private final long[] writtenAtNanos;
    private volatile DiskJournal.@Nullable SnapshotRequest request;
    private volatile boolean full;
    private volatile long usableBytes = Long.MAX_VALUE / 4;
    private volatile boolean closed;

    /** The log position up to which the writers have enlarged the reserve. Changed under {@link #reserveLock}. */
    private volatile long coveredPosition;

    // Whether the full disk and the write failure have been reported. Guarded by {@code this}.
    private boolean reportedFull;
    private boolean reportedFailure;
    private boolean loggedFull;
    private final LogThrottle stateLog = new LogThrottle(TimeUnit.MINUTES.toNanos(1), STATE_LINES_PER_MINUTE);

    // The earliest time of the next compaction. Confined to the compactor's thread.
    private long nextCompactionNanos = System.nanoTime();
    private boolean reportedCompactionFailure;
    private long lastLogEnd;

    private boolean woken;
    private volatile boolean wanted;
    private volatile IntConsumer snapshotNeeded = partition -> {};

    Compactor(
            Disk disk,
            SegmentLog log,
            ChunkStore chunks,
            DiskReserve reserve,
            StorageSettings settings,
            StorageEvents events,
            PartitionFiles[] filesOf) {
        this.disk = disk;
        this.log = log;
        this.chunks = chunks;
        this.reserve = reserve;
        this.settings = settings;
        this.events = events;
        this.filesOf = filesOf;
        this.manifest = new ManifestWriter(disk, reserve, log, filesOf);
        this.schedule = new SnapshotSchedule(filesOf);
        this.damaged = new DamagedFiles(log, filesOf);
        this.writtenAtNanos = new long[filesOf.length];
        Arrays.fill(writtenAtNanos, System.nanoTime());
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, bug) -> DiskJournal.threadDied(dead, bug, events));
    }

    ManifestWriter manifest() {
        return manifest;
    }

    DamagedFiles damaged() {
        return damaged;
    }

    void start() {
        coveredPosition = log.written();
        checkFreeSpace();
        thread.start();
    }

    /**
     * Serializes the bucket if the compactor has requested its snapshot. The partition's thread calls this for each
     * batch.
     */
    void offer(int partition, Bucket bucket, Function<Bucket, DiskJournal.Snapshot> write) {
        DiskJournal.SnapshotRequest wanted = request;
        if (wanted != null && wanted.partition == partition && wanted.claim()) {
            DiskJournal.Snapshot snapshot = write.apply(bucket);
            filesOf[partition].markTaken(snapshot.position());
            wanted.fulfil(snapshot);
            wake();
        }
    }

    void onSnapshotNeeded(IntConsumer listener) {
        snapshotNeeded = listener;
    }

    /** Wakes the compactor to check for work immediately. Thread-safe. */
    void wake() {
        synchronized (lock) {
            woken = true;
            lock.notifyAll();
        }
    }

    /**
     * Enlarges the reserve if the log has outgrown its margin. A writer calls this before it acknowledges, because the
     * compactor's thread can lag behind a burst. If another program then filled the disk, the new messages could be
     * neither moved to queue files nor delivered. Thread-safe.
     */
    void coverLog() {
        if (reserve.margin() == 0 || log.written() - coveredPosition <= reserve.margin()) {
            return;
        }
        synchronized (reserveLock) {
            long position = log.written();
            if (position - coveredPosition <= reserve.margin()) {
                return; // another writer has enlarged the reserve meanwhile
            }
            try {
                reserve.expectCompaction(compactionBytes(), reserve.usableBytes());
                // A larger step would delay the partition, so it is left to the compactor's thread.
                reserve.growBy(RESERVE_BYTES_PER_LOG_BYTE * (position - coveredPosition), settings.reserveBytes());
            } catch (IOException failure) {
                LOG.debug("cannot enlarge the disk reserve; cause={}", failure.toString());
                wake(); // the compactor retries, and reports a full disk
            }
            coveredPosition = position;
        }
    }

    /** Requests a compaction even if the log is small. Thread-safe. */
    void compactSoon() {
        wanted = true;
        wake();
    }

    /** Deletes a partition's older snapshots now that this one is synced. Called by the {@link LogSyncer}. */
    void snapshotSynced(SnapshotFile file, long bytes) {
        try {
            var unused = file.nowSynced(disk);
        } catch (IOException failure) {
            LOG.debug("cannot rename a snapshot to mark it as synced", failure);
        }
        filesOf[file.partition()].recordSnapshot(file.position(), bytes);
        writtenAtNanos[file.partition()] = System.nanoTime();
        deleteOlder(file.partition(), file.position());
    }

    /** Schedules the deletion of a partition's snapshots before the given log position. */
    void forget(int partition, long position) {
        dropped.put(partition, position);
    }

    /**
     * Marks the disk as full after a write failure, so that new messages are rejected until the log is writable again.
     */
    void writeFailed(IOException failure) {
        synchronized (this) {
            if (!reportedFailure && stateLog.tryAcquire(System.nanoTime())) {
                loggedFull = true;
                reportedFailure = true;
                LOG.error(
                        "cannot write the log, rejecting messages until it is writable; cause={}", failure.toString());
            }
            full = true;
            notifyFull(true);
        }
    }

    /** Reports to the listener whether the disk is full, if that has changed since the last report. */
    private synchronized void notifyFull(boolean fullNow) {
        if (fullNow == reportedFull) {
            return;
        }
        reportedFull = fullNow;
        reportedFailure &= fullNow;
        events.full(fullNow);
    }

    boolean isFull() {
        return full;
    }

    private void run() {
        while (!closed) {
            try {
                checkFreeSpace();
                adjustReserve();
                deleteDropped();
                manifest.update();
                if (System.nanoTime() - nextCompactionNanos >= 0) {
                    compactIfDue();
                }
                long end = log.end();
                pause(end == lastLogEnd ? QUIET_PERIOD_MILLIS : PERIOD_MILLIS);
                lastLogEnd = end;
            } catch (IOException failure) {
                events.failed("snapshot");
                if (!reportedCompactionFailure) {
                    reportedCompactionFailure = true;
                    LOG.warn("log compaction failed, will retry; cause={}", failure.toString());
                }
                // Back off: an immediate retry would keep the partition threads busy with snapshots.
                nextCompactionNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SNAPSHOT_TIMEOUT_MILLIS);
                pause(PERIOD_MILLIS);
            }
        }
    }

    private void compactIfDue() throws IOException {
        if (!full && damaged.repair(this::writeSnapshot)) {
            wanted = true;
        }
        long logBytesMax = Math.max(settings.logBytesMin(), snapshotBytes());
        if (reserve.isTight(usableBytes)) {
            log.rollEarly(reserve.margin() / 2);
            compact();
        } else if (wanted || log.bytes() > Math.min(logBytesMax, bytesUntilFull())) {
            wanted = false;
            compact();
        }
        schedule.writeDue(!full && !reserve.isTight(usableBytes), this::writeSnapshot);
        reportedCompactionFailure = false;
    }

    private void writeSnapshot(int partition) throws IOException {
        if (!closed) {
            snapshot(partition);
            checkFreeSpace();
            manifest.update();
        }
    }

    /** See {@link DiskJournal#checkpoint}. */
    boolean checkpoint(long millisMax) throws InterruptedException {
        return schedule.checkpoint(millisMax, this::wake);
    }

    private void pause(long millisMax) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        synchronized (lock) {
            try {
                long millis = millisMax;
                while (millis > 0 && !closed && !woken) {
                    lock.wait(millis);
                    millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                }
                woken = false;
            } catch (InterruptedException ending) {
                closed = true;
            }
        }
    }

    private void checkFreeSpace() {

        try {
            usableBytes = reserve.usableBytes(); // read this first, since the flush may throw
            synchronized (reserveLock) {
                reserve.expectCompaction(compactionBytes(), usableBytes);
            }
            chunks.setSpace(bytesUntilFull(), loadLimit());
            if (log.isBroken()) {
                log.flush();
            }
        } catch (IOException failure) {
            LOG.debug("disk check failed; cause={}", failure.toString());
        }
        synchronized (this) {
            // Check and report under one lock, or this could report free space just after a write has failed on a full
            // disk.
            boolean fullNow = log.isBroken() || chunks.isBlocked() || reserve.isDepleted() || bytesUntilFull() < 0;
            full = fullNow;
            report(fullNow);
        }
    }

    private long bytesUntilFull() {
        return reserve.spareBytes(usableBytes) - settings.reserveBytes();
    }

    /** Estimates the additional space that a compaction takes before it can delete a segment. */
    private long compactionBytes() {
        // Sizes in memory overestimate: a payload counts once for each queue, but a snapshot has it only once.
        long growthMax = log.bytes() / 2 * 3;
        long growth = 0;
        long replaced = 0;
        for (int partition = 0; partition < filesOf.length; partition++) {
            growth += filesOf[partition].growthBytes() + chunks.of(partition).unwrittenBytes();
            replaced = Math.max(replaced, filesOf[partition].snapshotBytes());
        }
        // Buckets grow even after the log is full: a backup then copies them from their owners, with the pending loads.
        long pending = Math.min(log.bytes() / 4, settings.reserveBytes());
        return Math.max(0, Math.min(growth, growthMax)) + replaced + pending;
    }

    /** Returns the {@link ChunkStore#loadBytesMax} until the next measurement. */
    private LongSupplier loadLimit() {
        long left = reserve.logBytesLeft(usableBytes) - reserve.margin();
        // With a log this small, no compaction would end a pause.
        long credit = log.bytes() < reserve.margin() ? Math.max(left, reserve.margin()) : left;
        long end = log.written() + credit;
        return () -> Math.max(0, end - log.written()) / LOAD_DIVISOR;
    }

    private void adjustReserve() throws IOException {
        boolean more = true;
        while (more && !closed) {
            more = reserve.adjust(settings.reserveBytes());
        }
    }

    /** Reports the state. A later call logs a change that the rate limit has suppressed, if the state still holds. */
    private void report(boolean fullNow) {
        notifyFull(fullNow);
        if (fullNow == loggedFull || !stateLog.tryAcquire(System.nanoTime())) {
            return;
        }
        loggedFull = fullNow;
        if (fullNow && !reserve.isDepleted() && bytesUntilFull() >= 0) {
            LOG.error(
                    "cannot write the {}, rejecting messages until it is writable; directory={}",
                    chunks.isBlocked() ? "queue directory" : "log",
                    disk);
        } else if (fullNow) {
            LOG.error(
                    "the disk is full, rejecting QoS 1 and 2 messages until space is freed; directory={} usable={}"
                            + " storage.reserve={}",
                    disk,
                    Math.max(0, reserve.spareBytes(usableBytes)),
                    settings.reserveBytes());
        } else {
            LOG.info("disk space is available again, accepting messages; directory={} usable={}", disk, usableBytes);
        }
    }

    private long snapshotBytes() {
        long bytes = 0;
        for (PartitionFiles files : filesOf) {
            bytes += files.snapshotBytes();
        }
        return bytes;
    }

    /**
     * Snapshots each bucket that still depends on a closed segment, then deletes the segments that are no longer
     * needed.
     */
    private void compact() throws IOException {
        deleteUnneeded(); // resyncs or a failed compaction may have written enough snapshots for some segments

        List<SegmentLog.Segment> segments = log.complete();
        if (segments.isEmpty()) {
            return;
        }
        Set<Integer> pinning = new HashSet<>();
        for (SegmentLog.Segment segment : segments) {
            for (int partition = 0; partition < filesOf.length; partition++) {
                if (isNeeded(segment, partition)) {
                    pinning.add(partition);
                }
            }
        }
        // Buckets that have shrunk go first, because their snapshots free space for the others.
        long[] growth =
                Arrays.stream(filesOf).mapToLong(PartitionFiles::growthBytes).toArray();
        for (int partition : pinning.stream()
                .sorted(Comparator.comparingLong(each -> growth[each]))
                .toList()) {
            if (filesOf[partition].isInUse() && !closed) {
                snapshot(partition);
                checkFreeSpace();
                manifest.update();
            }
        }
        deleteUnneeded();
    }

    private void deleteUnneeded() throws IOException {
        for (SegmentLog.Segment segment : log.complete()) {
            for (int partition = 0; partition < filesOf.length; partition++) {
                if (isNeeded(segment, partition)) {
                    return;
                }
            }
            manifest.prepareDeletion(1);
            log.deleteOldest();
            reserve.refillForCompaction();
            checkFreeSpace();
        }
    }

    /** Returns whether the segment has records that are not covered by the partition's newest synced snapshot. */
    private boolean isNeeded(SegmentLog.Segment segment, int partition) {
        long last = segment.last(partition);
        return last >= 0 && last >= filesOf[partition].snapshotPosition();
    }

    private void snapshot(int partition) throws IOException {
        DiskJournal.SnapshotRequest wanted = new DiskJournal.SnapshotRequest(partition);
        request = wanted;
        snapshotNeeded.accept(partition);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SNAPSHOT_TIMEOUT_MILLIS);
        while (wanted.snapshot() == null && !closed) {
            long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (millis <= 0 && wanted.claim()) {
                break;
            }
            pause(Math.max(1, Math.min(millis, PERIOD_MILLIS)));
            checkFreeSpace();
        }
        request = null;
        DiskJournal.Snapshot written = wanted.snapshot();
        if (written == null) {
            return;
        }
        if (!chunks.of(partition).isSpillWritten() && !chunks.awaitWritten(partition)) {
            throw new IOException("the log is still needed for queued messages that could not be written");
        }
        long before = System.nanoTime();
        SnapshotFile file = new SnapshotFile(partition, written.position(), true);
        long bytes = file.bytes(written.bytes().length());

        reserve.writeWithFullReserve(bytes, () -> file.write(disk, written.version(), written.bytes()));
        filesOf[partition].recordSnapshot(written.position(), bytes);
        writtenAtNanos[partition] = System.nanoTime();
        damaged.snapshotWritten(partition);
        events.snapshotWritten(bytes, System.nanoTime() - before);
        deleteOlder(partition, written.position());
    }

    private void deleteOlder(int partition, long position) {
        try {
            for (String name : disk.list()) {
                SnapshotFile file = SnapshotFile.of(name);
                if (file != null && file.partition() == partition && file.position() < position) {
                    disk.delete(name);
                }
            }
        } catch (IOException failure) {
            LOG.warn("cannot delete an old snapshot; cause={}", failure.toString());
        }
    }

    private void deleteDropped() throws IOException {
        Map<Integer, Long> due = Map.copyOf(dropped);
        if (!due.isEmpty()) {
            manifest.prepareDeletion(0);
            due.forEach(this::deleteOlder);
            due.forEach(dropped::remove);
        }
    }

    StorageStatistics statistics() {
        long oldest = Long.MAX_VALUE;
        for (int partition = 0; partition < filesOf.length; partition++) {
            if (filesOf[partition].isInUse()) {
                oldest = Math.min(oldest, writtenAtNanos[partition]);
            }
        }
        long age = oldest == Long.MAX_VALUE ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - oldest);
        return new StorageStatistics(log.fileBytes(), snapshotBytes(), age, usableBytes, reserve.held(), full);
    }

    void close() {
        closed = true;
        wake();
        try {
            thread.join();
            reserve.close();
        } catch (IOException failure) {
            LOG.debug("cannot close the reserve file", failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
