package io.covey.storage.recovery;

import io.covey.protocol.pacing.LogThrottle;
import io.covey.storage.StorageEvents;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how much of a data directory recovery has read. Reports progress after each file, and logs it every few
 * seconds. Thread-safe.
 */
final class ReadProgress {
    private static final long LOGGED_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.ReadProgress");

    private final StorageEvents events;
    private final Object directory;
    private long allBytes;
    private long readBytes;
    private final LogThrottle progressLog = new LogThrottle(LOGGED_EVERY_NANOS);

    ReadProgress(StorageEvents events, Object directory) {
        this.events = events;
        this.directory = directory;
        progressLog.startPeriod(System.nanoTime());
    }

    /** Adds bytes that will be read. */
    synchronized void expect(long bytes) {
        allBytes += bytes;
    }

    /** Adds bytes that have been read. */
    synchronized void done(long bytes) {
        readBytes += bytes;
        events.recovering(readBytes, allBytes);
        if (progressLog.tryAcquire(System.nanoTime())) {
            LOG.info(
                    "storage: recovery in progress; doneBytes={} ofBytes={} directory={}",
                    readBytes,
                    allBytes,
                    directory);
        }
    }
}
