package io.covey.storage.log;

import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskActivity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs fsync on the log from a background thread: at an interval while the log grows, and immediately if a replica is
 * waiting. Requests that arrive during one fsync share the next (group commit). A failed fsync is never retried; it
 * starts a {@link SyncFailureRecovery}.
 */
final class LogSyncer {
    private final SegmentLog log;
    private final Disk disk;

    /** The maximum time that written records stay unsynced, excluding the duration of the fsync itself. */
    private final long periodMillis;

    private final StorageEvents events;
    private final SyncFailureRecovery syncRecovery;
    private final Runnable onRecovered;
    private final Thread thread = new Thread(this::run, "covey-sync");
    private final Object lock = new Object();
    private List<Consumer<Boolean>> waiting = new ArrayList<>();
    private List<UnsyncedFile> files = new ArrayList<>();
    private boolean closed;

    /**
     * Whether the sync thread is idle. It sets this flag and then reads the log position, while a writer advances the
     * position and then reads this flag, so no wake-up is lost.
     */
    private volatile boolean idle;

    /** The log position up to which no fsync is needed. Confined to the sync thread. */
    private long syncedPosition;

    /** A file written by another thread, with the callback to run once it is synced. */
    private record UnsyncedFile(String name, Runnable synced) {}

    /**
     * Creates the syncer without starting its thread.
     *
     * @param onRecovered runs when a {@link SyncFailureRecovery} has finished
     */
    LogSyncer(
            SegmentLog log,
            Disk disk,
            long periodMillis,
            StorageEvents events,
            SyncFailureRecovery syncRecovery,
            Runnable onRecovered) {
        this.periodMillis = periodMillis;
        this.log = log;
        this.disk = disk;
        this.events = events;
        this.syncRecovery = syncRecovery;
        this.onRecovered = onRecovered;
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, bug) -> DiskJournal.threadDied(dead, bug, events));
    }

    void start() {
        thread.start();
    }

    /**
     * Calls the listener on the sync thread once everything written so far is synced, or with false if the fsync fails.
     */
    void whenSynced(Consumer<Boolean> listener) {
        synchronized (lock) {
            waiting.add(listener);
            lock.notifyAll();
        }
    }

    /** Adds a file to the next sync. Thread-safe. */
    void addFile(String name, Runnable synced) {
        synchronized (lock) {
            files.add(new UnsyncedFile(name, synced));
            lock.notifyAll();
        }
    }

    /** Signals that the log has grown. Thread-safe. */
    void written() {
        if (idle) {
            synchronized (lock) {
                idle = false;
                lock.notifyAll();
            }
        }
    }

    private void run() {
        boolean last = false;
        while (!last) {
            List<Consumer<Boolean>> listener;
            List<UnsyncedFile> newFiles;
            long target;
            boolean allWritten;
            synchronized (lock) {
                awaitWork();
                last = closed && waiting.isEmpty();
                // Read these two values before taking the file list, so that the list has every file that they depend
                // on: the last snapshot of a sync failure recovery, and the snapshots on which records before this
                // position build.
                allWritten = syncRecovery.isWritten();
                target = log.written();
                listener = waiting;
                newFiles = files;
                waiting = new ArrayList<>();
                files = new ArrayList<>();
            }
            boolean synced = sync(newFiles, target, allWritten);
            listener.forEach(each -> each.accept(synced));
        }
    }

    /** Waits until a replica requests a sync, or until one period after the log has grown. */
    private void awaitWork() {
        if (waiting.isEmpty()) {
            awaitUnsyncedData();
        }
        long begunNanos = System.nanoTime();
        try {
            long millis = waitMillis();
            while (waiting.isEmpty() && millis > 0 && !closed) {
                lock.wait(millis);
                millis = waitMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
            }
        } catch (InterruptedException ending) {
            closed = true;
        }
    }

    /** A long interval must not delay a snapshot, which frees space, or the recovery from a failed fsync. */
    private long waitMillis() {
        boolean urgent = !files.isEmpty() || syncRecovery.isActive();
        return urgent ? Math.min(periodMillis, StorageSettings.SYNC_INTERVAL_MILLIS) : periodMillis;
    }

    /** Waits until there is unsynced data. */
    private void awaitUnsyncedData() {
        idle = true;
        try {
            while (idle && isAllSynced()) {
                lock.wait();
            }
        } catch (InterruptedException ending) {
            closed = true;
        }
        idle = false;
    }

    private boolean isAllSynced() {
        return !closed
                && waiting.isEmpty()
                && files.isEmpty()
                && !syncRecovery.isActive()
                && log.written() <= syncedPosition;
    }

    /** Syncs the log and these files. Returns whether replicas may acknowledge what was written. */
    private boolean sync(List<UnsyncedFile> newFiles, long target, boolean allWritten) {
        boolean syncRecovering = syncRecovery.isActive();
        if (syncRecovering && !syncRecovery.tryBegin()) {
            return false;
        }
        // Skip the fsync if nothing new reached the files: an earlier one has covered the listeners, and another would
        // only add a marker to records that cannot be written.
        if (!syncRecovering && newFiles.isEmpty() && target <= syncedPosition) {
            return true;
        }
        DiskActivity.Pending pending = disk.activity().begin(DiskActivity.Kind.SYNC, 0);
        try {
            syncAll(newFiles, target);
            if (allWritten) {
                log.markBegin();
                syncRecovery.end();
                onRecovered.run();
            }
            return !syncRecovering;
        } catch (IOException failure) {
            syncRecovery.begin(failure);
            return false;
        } finally {
            pending.end();
        }
    }

    private void syncAll(List<UnsyncedFile> newFiles, long target) throws IOException {
        long before = System.nanoTime();
        for (UnsyncedFile file : newFiles) {
            disk.force(file.name());
        }
        if (!newFiles.isEmpty()) {
            disk.forceDirectory();
        }
        log.sync();
        // Write no sync marker during a sync failure recovery: earlier records may be lost, and would then be reported
        // as corruption at startup.
        if (target > syncedPosition && !syncRecovery.isActive()) {
            syncedPosition = log.appendSynced(target);
        }
        events.synced(System.nanoTime() - before);
        newFiles.forEach(file -> file.synced().run());
    }

    /** Runs a final sync for the waiting listeners and stops the thread. */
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
