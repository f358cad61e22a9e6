package io.covey.server.health;

import com.sun.management.OperatingSystemMXBean;
import io.covey.exclusion.Degradation;
import io.covey.local.QueueSpill;
import io.covey.server.backend.Backend;
import io.covey.storage.FileNames;
import io.covey.storage.StorageStatistics;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.disk.Disk;
import io.covey.storage.log.DiskJournal;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the measurements that may block, once a second on a thread of their own. The getters are thread-safe. */
final class ResourceCheck {
    private static final double SATURATED_LOAD = 0.9;
    private static final int SATURATED_CHECKS = 3;
    private static final long WRITE_MILLIS_MAX = 100;
    private static final String TEST_FILE = "health" + FileNames.UNFINISHED;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ResourceCheck");

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final Backend backend;
    private final long reserveBytes;
    private final long syncMillisMax;
    private volatile int checksSinceSaturated;
    private volatile long storedBytes;
    private volatile long freeBytes;
    private volatile @Nullable Degradation testResult;
    private volatile @Nullable Long testBeganNanos;

    ResourceCheck(Backend backend, long reserveBytes, long syncMillisMax) {
        this.syncMillisMax = syncMillisMax;
        this.backend = backend;
        this.reserveBytes = reserveBytes;
    }

    /** @param isExcluded whether the node has no work that would show whether its disk has recovered */
    void run(boolean isExcluded) {
        int checks = Math.min(checksSinceSaturated + 1, SATURATED_CHECKS);
        checksSinceSaturated = system.getCpuLoad() >= SATURATED_LOAD ? 0 : checks;
        DiskJournal journal = backend.journal();
        QueueSpill spill = backend.spill();
        if (journal != null && spill != null) {
            testResult = isExcluded ? test(journal.disk(), journal.chunks()) : null;
            StorageStatistics log = journal.statistics();
            storedBytes =
                    log.logBytes() + log.snapshotBytes() + spill.statistics().fileBytes();
            freeBytes = spill.rejectionReason().isEmpty() ? Math.max(0, log.usableBytes() - reserveBytes) : 0;
        }
    }

    private @Nullable Degradation test(Disk disk, ChunkStore chunks) {
        long began = System.nanoTime();
        testBeganNanos = began;
        try {
            long writeMillis;
            try (Disk.Output file = disk.create(TEST_FILE)) {
                file.write(new byte[1], 0, 1);
                writeMillis = millisSince(began);
                file.force();
            }
            disk.delete(TEST_FILE);
            chunks.probe();
            return writeMillis > WRITE_MILLIS_MAX || millisSince(began) > syncMillisMax
                    ? Degradation.DISK_STALLED
                    : null;
        } catch (IOException failure) {
            LOG.debug("the disk test failed", failure);
            return Degradation.DISK_FULL;
        } finally {
            testBeganNanos = null;
        }
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** Returns what the disk test of an excluded node has found, or null. */
    @Nullable
    Degradation testResult() {
        Long began = testBeganNanos;
        return began != null && millisSince(began) > syncMillisMax ? Degradation.DISK_STALLED : testResult;
    }

    long processCpuNanos() {
        return system.getProcessCpuTime();
    }

    /** Returns whether the machine, or the container's limit, has had no spare CPU time in the last seconds. */
    boolean isSaturated() {
        return checksSinceSaturated < SATURATED_CHECKS;
    }

    long storedBytes() {
        return storedBytes;
    }

    long freeBytes() {
        return freeBytes;
    }
}
