package io.covey.storage.log;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Selects the partitions whose {@link ReplayCost} justifies a snapshot, however short their log is. Thread-safe. */
final class SnapshotSchedule {
    /**
     * A replay may take about twice as long as decoding the snapshot. Encoding is ten times faster than that, so the
     * snapshots add a tenth to the time of applying batches. The minimum keeps small buckets from wearing the disk.
     */
    static final Threshold WHILE_SERVING = new Threshold(TimeUnit.MILLISECONDS.toNanos(250), 60);

    /** Before a stop, a snapshot is written if that takes less time than the replay. */
    static final Threshold BEFORE_STOP = new Threshold(TimeUnit.MILLISECONDS.toNanos(25), 10);

    private final PartitionFiles[] filesOf;

    /** Set while a caller waits in {@link #checkpoint}. */
    private volatile @Nullable CountDownLatch checkpoint;

    /** The replay time above which a snapshot is due: a minimum, or a time for each byte of the last snapshot. */
    record Threshold(long nanosMin, long nanosPerByte) {
        boolean isExceeded(PartitionFiles files) {
            return files.isInUse()
                    && files.replayCost().nanos() > Math.max(nanosMin, nanosPerByte * files.snapshotBytes());
        }
    }

    /** Writes a partition's snapshot, unless its bucket is unavailable. */
    interface Writer {
        void write(int partition) throws IOException;
    }

    SnapshotSchedule(PartitionFiles[] filesOf) {
        this.filesOf = filesOf;
    }

    /**
     * Writes the snapshots of a checkpoint, or otherwise the most overdue one, so that the pauses of their partitions
     * are spread. Called periodically by the compactor's thread.
     *
     * @param hasSpace false while the disk is nearly full, when only compaction may write snapshots
     */
    void writeDue(boolean hasSpace, Writer writer) throws IOException {
        CountDownLatch awaited = checkpoint;
        for (int partition : hasSpace ? due(awaited == null ? WHILE_SERVING : BEFORE_STOP) : List.<Integer>of()) {
            filesOf[partition].replayCost().clear(); // a bucket that has migrated is requested only once
            writer.write(partition);
            if (checkpoint == null) {
                break;
            }
        }
        if (awaited != null) {
            awaited.countDown();
        }
    }

    /** Returns the partitions above a threshold, the costliest first. */
    private List<Integer> due(Threshold threshold) {
        long[] nanos = IntStream.range(0, filesOf.length)
                .mapToLong(partition -> filesOf[partition].replayCost().nanos())
                .toArray();
        return IntStream.range(0, filesOf.length)
                .filter(partition -> threshold.isExceeded(filesOf[partition]))
                .boxed()
                .sorted(Comparator.comparingLong(partition -> -nanos[partition]))
                .toList();
    }

    /** Waits until {@link #writeDue} has run for a stop. Returns false if it has left a snapshot unwritten. */
    boolean checkpoint(long millisMax, Runnable wakeCompactor) throws InterruptedException {
        List<Integer> due = due(BEFORE_STOP);
        if (due.isEmpty()) {
            return true;
        }
        long[] before = due.stream()
                .mapToLong(partition -> filesOf[partition].snapshotPosition())
                .toArray();
        CountDownLatch done = new CountDownLatch(1);
        checkpoint = done;
        try {
            wakeCompactor.run();
            return done.await(millisMax, TimeUnit.MILLISECONDS)
                    && IntStream.range(0, before.length)
                            .allMatch(i -> filesOf[due.get(i)].snapshotPosition() > before[i]);
        } finally {
            checkpoint = null;
        }
    }
}
