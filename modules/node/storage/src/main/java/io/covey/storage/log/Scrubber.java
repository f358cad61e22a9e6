package io.covey.storage.log;

import io.covey.storage.CorruptFileException;
import io.covey.storage.LogFormat;
import io.covey.storage.ScrubStatus;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.QueueScrub;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.format.SnapshotFile;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log, the snapshots and the queue files on a background thread, so that damage is found while an intact
 * copy still exists. {@link DamagedFiles} and {@link QueueScrub} start the repairs.
 */
final class Scrubber {
    private static final long BYTES_PER_SECOND = 8L << 20;

    /** The scrub pauses after this many bytes of a log segment or snapshot. */
    private static final long SLICE_BYTES = 1 << 20;

    /** Each slice of queue files opens their database again, so it is larger. */
    private static final long QUEUE_SLICE_BYTES = 8 << 20;

    /** The delay after a start, when the disk is busy with recovery, and between checks whether a pass is due. */
    private static final long POLL_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /** A node that was down for long has this time to catch up before its scrub is overdue. */
    private static final long GRACE_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.Scrubber");

    private final Disk disk;
    private final SegmentLog log;
    private final PartitionFiles[] filesOf;
    private final ChunkStore chunks;
    private final Compactor compactor;
    private final long intervalMillis;
    private final long startedMillis = System.currentTimeMillis();
    private final Thread thread = new Thread(this::run, "covey-scrub");
    private final CountDownLatch closed = new CountDownLatch(1);
    private final LongAdder errors = new LongAdder();

    /** The partitions whose damaged queue files were left in place. */
    private final Set<Integer> unrepairable = ConcurrentHashMap.newKeySet();

    private volatile ScrubProgress progress = ScrubProgress.NONE;

    // Confined to the scrub's thread.
    private long passBytes;
    private long unpacedBytes;

    private interface Step {
        void run() throws IOException;
    }

    private interface FileCheck {
        void verify(DataInputStream in) throws IOException;
    }

    Scrubber(
            Disk disk,
            SegmentLog log,
            PartitionFiles[] filesOf,
            ChunkStore chunks,
            Compactor compactor,
            long intervalMillis) {
        this.disk = disk;
        this.log = log;
        this.filesOf = filesOf;
        this.chunks = chunks;
        this.compactor = compactor;
        this.intervalMillis = intervalMillis;
        thread.setDaemon(true);
    }

    void start() {
        if (intervalMillis > 0) {
            try {
                progress = ScrubProgress.read(disk);
            } catch (IOException failure) {
                LOG.warn(
                        "cannot read the progress of the scrub, starting a new pass; cause={}",
                        NioDisk.reason(failure));
            }
            thread.start();
        }
    }

    private void run() {
        while (pause(TimeUnit.MILLISECONDS.toNanos(Math.min(intervalMillis, POLL_MILLIS)))) {
            // The absolute value covers a time that was recorded while the clock was far ahead.
            long age = Math.abs(System.currentTimeMillis() - progress.completedMillis());
            try {
                if (age >= intervalMillis || progress.nextPartition() > 0) {
                    pass();
                }
            } catch (IOException stopping) {
                LOG.debug("the scrub was interrupted; cause={}", stopping.toString());
            }
        }
    }

    /** A resumed pass skips the log and the snapshots, which it has verified before the queue files. */
    private void pass() throws IOException {
        long began = System.nanoTime();
        long errorsBefore = errors.sum();
        passBytes = 0;
        if (progress.nextPartition() == 0) {
            for (SegmentLog.Segment segment : log.all()) {
                attempt(() -> scrubSegment(segment));
            }
            for (int partition = 0; partition < filesOf.length; partition++) {
                int each = partition;
                attempt(() -> scrubSnapshot(each));
            }
        }
        for (int partition = progress.nextPartition(); partition < filesOf.length; partition++) {
            int each = partition;
            long before = passBytes;
            attempt(() -> scrubQueues(each));
            if (passBytes > before) {
                save(new ScrubProgress(progress.completedMillis(), partition + 1));
            }
        }
        save(new ScrubProgress(System.currentTimeMillis(), 0));
        LOG.info(
                "scrub complete; bytes={} errors={} seconds={}",
                passBytes,
                errors.sum() - errorsBefore,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began));
    }

    /** Counts an unreadable file as an error, so that it does not keep the others from being verified. */
    private void attempt(Step step) throws IOException {
        try {
            step.run();
        } catch (IOException failure) {
            if (closed.getCount() == 0) {
                throw failure;
            }
            errors.increment();
            LOG.error(
                    "the scrub cannot read a file; cause={}. Check the disk and the file's permissions",
                    failure.toString());
        }
    }

    private void scrubSegment(SegmentLog.Segment segment) throws IOException {
        String name = LogFormat.name(segment.base);
        long end = log.writtenEnd(segment);
        String damage = findDamage(name, in -> LogFormat.verify(in, segment.base, end));
        if (damage != null && !segment.isDeleted()) {
            compactor.damaged().add(segment);
            report(name, damage);
        }
    }

    private void scrubSnapshot(int partition) throws IOException {
        PartitionFiles files = filesOf[partition];
        long position = files.snapshotPosition();
        String name = new SnapshotFile(partition, position, true).name();
        String damage = files.snapshotBytes() == 0 ? null : findDamage(name, SnapshotFile::verify);
        // It may have been replaced or dropped meanwhile.
        if (damage != null && files.snapshotPosition() == position && files.snapshotBytes() > 0) {
            compactor.damaged().addSnapshot(partition, position);
            report(name, damage);
        }
    }

    /** Returns what is wrong with a file, or null. Throws if it is unreadable for a cause other than damage. */
    private @Nullable String findDamage(String name, FileCheck check) throws IOException {
        try (DataInputStream in = new DataInputStream(new PacedInput(disk.readUncached(name)))) {
            check.verify(in);
            return null;
        } catch (NoSuchFileException missing) {
            return "it is missing";
        } catch (EOFException truncated) {
            return "it is truncated";
        } catch (IOException failure) {
            String reason = NioDisk.reason(failure);
            if (failure instanceof CorruptFileException || reason.contains("Input/output error")) {
                return reason;
            }
            throw failure;
        }
    }

    private void report(String name, String damage) {
        errors.increment();
        LOG.error(
                "the scrub found a damaged file, replacing it with snapshots from memory; file={} cause={}. Check the disk",
                name,
                damage);
        compactor.wake();
    }

    private void scrubQueues(int partition) throws IOException {
        QueueScrub scrub = new QueueScrub(chunks, partition);
        while (scrub.state() == QueueScrub.State.READING) {
            pace(scrub.next(QUEUE_SLICE_BYTES));
        }
        if (scrub.state() == QueueScrub.State.UNREPAIRABLE) {
            unrepairable.add(partition);
        } else {
            unrepairable.remove(partition);
        }
        errors.add(scrub.state() == QueueScrub.State.INTACT ? 0 : 1);
    }

    private void save(ScrubProgress next) {
        progress = next;
        try {
            next.write(disk);
        } catch (IOException failure) {
            LOG.debug("cannot record the progress of the scrub; cause={}", failure.toString());
        }
    }

    /** Applies the rate limit. The time of the reads comes on top, so a busy disk is scrubbed more slowly. */
    private void pace(long bytes) throws InterruptedIOException {
        passBytes += bytes;
        unpacedBytes += bytes;
        long due = unpacedBytes >= SLICE_BYTES ? unpacedBytes : 0;
        unpacedBytes -= due;
        if (!pause(TimeUnit.SECONDS.toNanos(1) * due / BYTES_PER_SECOND)) {
            throw new InterruptedIOException("the node is stopping");
        }
    }

    /** Returns false if the scrub has to stop. */
    private boolean pause(long nanos) {
        try {
            return !closed.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException ending) {
            closed.countDown();
            return false;
        }
    }

    /** Returns the results so far. Thread-safe. */
    ScrubStatus status() {
        long completed = progress.completedMillis();
        long now = System.currentTimeMillis();
        boolean overdue = intervalMillis > 0
                && now - startedMillis > GRACE_MILLIS
                && now - (completed == 0 ? startedMillis : completed) > 2 * intervalMillis + GRACE_MILLIS;
        List<Integer> damaged = IntStream.range(0, filesOf.length)
                .filter(this::isDamaged)
                .boxed()
                .toList();
        return new ScrubStatus(completed, overdue, errors.sum(), damaged);
    }

    private boolean isDamaged(int partition) {
        return compactor.damaged().affects(partition)
                || chunks.of(partition).hasDamaged()
                || (unrepairable.contains(partition) && !chunks.of(partition).isEmpty());
    }

    /** Waits for the current slice, and stops the thread. */
    void close() {
        closed.countDown();
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class PacedInput extends FilterInputStream {
        PacedInput(InputStream source) {
            super(source);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = super.read(target, offset, length);
            pace(Math.max(0, count));
            return count;
        }
    }
}
