package io.covey.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Syncs the log on a thread of its own: every 100 ms while the log grows, and at once when a replica waits for it. Replicas that ask during one sync share
 * the next. While nothing is written, the thread rests. If a sync fails, it is not repeated, but {@link SyncFailureRecovery} begins.
 */
final class LogSyncer {
    /** How long written records stay unsynced at most, plus the time that a sync takes. */
    static final long PERIOD_MILLIS = 100;

    private final SegmentLog log;
    private final Disk disk;
    private final StorageEvents events;
    private final SyncFailureRecovery renewal;
    private final Runnable renewed;
    private final Thread thread = new Thread(this::run, "covey-sync");
    private final Object lock = new Object();
    private List<Consumer<Boolean>> waiting = new ArrayList<>();
    private List<Unsynced> files = new ArrayList<>();
    private boolean closed;

    /**
     * Whether this class's thread waits for the next record. It sets this field and then reads the log's position; a writer moves the position and then reads this
     * field. So at least one of them sees the other.
     */
    private volatile boolean resting;

    /** The log position up to which no sync is needed. Only this class's thread uses it. */
    private long syncedPosition;

    /** A file that another thread has written, and what to do when it is on the device. */
    private record Unsynced(String name, Runnable synced) {}

    /** @param renewed runs when a {@link SyncFailureRecovery} has ended */
    LogSyncer(SegmentLog log, Disk disk, StorageEvents events, SyncFailureRecovery renewal, Runnable renewed) {
        this.log = log;
        this.disk = disk;
        this.events = events;
        this.renewal = renewal;
        this.renewed = renewed;
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Calls back on this class's thread when all records that are written now are synced, or with false if the sync has failed. */
    void whenSynced(Consumer<Boolean> told) {
        synchronized (lock) {
            waiting.add(told);
            lock.notifyAll();
        }
    }

    /** Adds a file to the next sync. Any thread may call this. */
    void addFile(String name, Runnable synced) {
        synchronized (lock) {
            files.add(new Unsynced(name, synced));
            lock.notifyAll();
        }
    }

    /** The log has grown. Any thread may call this. */
    void written() {
        if (resting) {
            synchronized (lock) {
                resting = false;
                lock.notifyAll();
            }
        }
    }

    private void run() {
        boolean last = false;
        while (!last) {
            List<Consumer<Boolean>> told;
            List<Unsynced> newFiles;
            long target;
            boolean allWritten;
            synchronized (lock) {
                awaitWork();
                last = closed && waiting.isEmpty();
                // These two are read before the list of files, so that the list has all files that they depend on: the
                // last snapshot of a renewal, and snapshots which records before this position continue.
                allWritten = renewal.isWritten();
                target = log.written();
                told = waiting;
                newFiles = files;
                waiting = new ArrayList<>();
                files = new ArrayList<>();
            }
            boolean synced = sync(newFiles, !told.isEmpty(), target, allWritten);
            told.forEach(each -> each.accept(synced));
        }
    }

    /** Waits until a replica asks for a sync, or for a period after the log has grown. */
    private void awaitWork() {
        if (waiting.isEmpty()) {
            rest();
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS);
        try {
            long millis = PERIOD_MILLIS;
            while (waiting.isEmpty() && millis > 0 && !closed) {
                lock.wait(millis);
                millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            }
        } catch (InterruptedException ending) {
            closed = true;
        }
    }

    /** Waits until there is something that is not synced. */
    private void rest() {
        resting = true;
        try {
            while (resting && isAllSynced()) {
                lock.wait();
            }
        } catch (InterruptedException ending) {
            closed = true;
        }
        resting = false;
    }

    private boolean isAllSynced() {
        return !closed && waiting.isEmpty() && files.isEmpty() && !renewal.isOn() && log.written() <= syncedPosition;
    }

    /** Syncs the log and these files. Returns whether replicas may acknowledge what was written. */
    private boolean sync(List<Unsynced> newFiles, boolean wanted, long target, boolean allWritten) {
        boolean renewing = renewal.isOn();
        if (renewing && !renewal.tryBegin()) {
            return false;
        }
        // Records that cannot be written are no reason for a sync: it would only add a mark to them.
        if (!wanted && !renewing && newFiles.isEmpty() && target <= syncedPosition) {
            return true;
        }
        try {
            syncAll(newFiles, target);
            if (allWritten) {
                log.markBegin();
                renewal.end();
                renewed.run();
            }
            return !renewing;
        } catch (IOException failure) {
            renewal.begin(failure);
            return false;
        }
    }

    private void syncAll(List<Unsynced> newFiles, long target) throws IOException {
        long before = System.nanoTime();
        for (Unsynced file : newFiles) {
            disk.force(file.name());
        }
        if (!newFiles.isEmpty()) {
            disk.forceDirectory();
        }
        log.sync();
        // No mark during a renewal: records before it may be lost, and recovery would take them for corrupt.
        if (target > syncedPosition && !renewal.isOn()) {
            syncedPosition = log.appendSynced(target);
        }
        events.synced(System.nanoTime() - before);
        newFiles.forEach(file -> file.synced().run());
    }

    /** Ends the thread after a last sync for those who wait. */
    void close() {
        synchronized (lock) {
            closed = true;
            lock.notifyAll();
        }
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
