package io.covey.server;

import io.covey.management.BackupRoutes;
import io.covey.storage.BackupFile;
import org.jspecify.annotations.Nullable;

/** Supplies the content of an online backup, one bucket at a time. */
final class NodeBackup implements BackupRoutes.Source {
    private final int partitions;
    private final Backend backend;
    private final RunningNode running;

    NodeBackup(int partitions, Backend backend, RunningNode running) {
        this.partitions = partitions;
        this.backend = backend;
        this.running = running;
    }

    @Override
    public int partitions() {
        return partitions;
    }

    @Override
    public byte[] head() {
        return BackupFile.head(partitions);
    }

    @Override
    public byte @Nullable [] part(int partition) throws InterruptedException {
        try {
            return backend.backupOf(partition);
        } catch (RuntimeException failure) {
            if (running.isStopping()) {
                return null; // the buckets are migrating off this node
            }
            throw failure;
        }
    }
}
