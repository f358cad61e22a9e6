package io.covey.server.backend;

import io.covey.local.OnlineBackup;
import io.covey.local.QueueSpill;
import io.covey.management.cluster.BackupRoutes;
import java.io.IOException;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts online backups, and retries while partitions migrate or fail over. */
public final class NodeBackup implements BackupRoutes.Source {
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_MILLIS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.NodeBackup");

    private final int partitions;
    private final Backend backend;
    private final RunningNode running;

    public NodeBackup(int partitions, Backend backend, RunningNode running) {
        this.partitions = partitions;
        this.backend = backend;
        this.running = running;
    }

    /** Returns the id in the names of a cluster's backup files, or the empty string while its data has no id. */
    public static String clusterId(Backend backend) {
        String dataId = backend.dataId();
        return dataId.isEmpty() ? "" : idOf(dataId);
    }

    private static String idOf(String dataId) {
        return HexFormat.of().toHexDigits(dataId.hashCode());
    }

    @Override
    public BackupRoutes.Content open() throws IOException, InterruptedException {
        long begun = System.nanoTime();
        while (true) {
            QueueSpill spill = running.isStopping() ? null : backend.spill();
            if (spill == null) {
                throw new IOException("the node is starting or stopping");
            }
            String clusterId = idOf(backend.dataId());
            try {
                OnlineBackup backup = OnlineBackup.begin(partitions, backend.backupMembers(), spill::suppliers);
                return new BackupRoutes.Content(clusterId, backup::next, backup::close);
            } catch (IOException failure) {
                if (System.nanoTime() - begun >= RETRY_NANOS_MAX) {
                    throw failure;
                }
                LOG.info("cannot start a backup, retrying; cause={}", failure.getMessage());
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }
}
