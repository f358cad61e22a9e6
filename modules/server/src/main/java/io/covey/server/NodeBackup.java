package io.covey.server;

import io.covey.local.QueueSpill;
import io.covey.management.BackupRoutes;
import io.covey.storage.BackupFile;
import io.covey.storage.BackupSection;
import io.covey.storage.ChunkSupplier;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supplies the content of an online backup, one bucket at a time. */
final class NodeBackup implements BackupRoutes.Source {
    /** How often the nodes are asked again not to delete the partition's chunks. They comply for a minute. */
    private static final long HOLD_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(NodeBackup.class);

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
    public BackupRoutes.@Nullable Part part(int partition) throws InterruptedException {
        try {
            QueueSpill spill = backend.spill();
            if (spill == null) {
                return null;
            }
            List<ChunkSupplier> suppliers = spill.suppliers(partition);
            hold(partition, suppliers); // before the bucket is copied, since consumers continue meanwhile
            BackupSection section = backend.backupOf(partition);
            return section == null ? null : new HeldSection(partition, section, suppliers);
        } catch (RuntimeException failure) {
            if (running.isStopping()) {
                return null; // the buckets are migrating off this node
            }
            throw failure;
        }
    }

    private static void hold(int partition, List<ChunkSupplier> suppliers) {
        for (ChunkSupplier supplier : suppliers) {
            try {
                supplier.hold(partition);
            } catch (IOException failure) { // the backup fails later if no other node has the chunks
                LOG.debug("cannot hold queued messages for a backup; partition={}", partition, failure);
            }
        }
    }

    private static final class HeldSection implements BackupRoutes.Part {
        private final int partition;
        private final BackupSection section;
        private final List<ChunkSupplier> suppliers;
        private long heldNanos = System.nanoTime();

        HeldSection(int partition, BackupSection section, List<ChunkSupplier> suppliers) {
            this.partition = partition;
            this.section = section;
            this.suppliers = suppliers;
        }

        @Override
        public byte @Nullable [] next() {
            if (System.nanoTime() - heldNanos >= HOLD_INTERVAL_NANOS) {
                heldNanos = System.nanoTime();
                hold(partition, suppliers);
            }
            return section.next(suppliers);
        }
    }
}
