package io.covey.storage;

import io.covey.bucket.Bucket;
import io.covey.bucket.BucketLimits;
import io.covey.bucket.BucketStatistics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a read-only check of a stopped node's data directory, as run by {@code covey doctor}.
 *
 * @param lines the report for the operator
 * @param faults the damage found
 * @param copies the recovered replica of each partition
 * @param node the name of the node that owns the directory
 * @param formation the id of the cluster formation that the directory belongs to, or the empty string
 */
public record StorageCheck(
        List<String> lines, List<StorageDamage> faults, List<RecoveredReplica> copies, String node, String formation) {
    /**
     * Reads all files of a directory.
     *
     * @throws StorageException if a running node uses the directory, it belongs to no node, or a newer release wrote it
     */
    public static StorageCheck examine(Path directory) {
        if (!directory.resolve(NodeIdentity.FILE).toFile().isFile()) {
            throw new StorageException(directory + " is not a node's directory: it has no " + NodeIdentity.FILE);
        }
        try (NioDisk disk = NioDisk.open(directory)) {
            return examine(disk);
        } catch (IOException failure) {
            throw new StorageException("cannot read " + directory + ": " + NioDisk.reason(failure), failure);
        }
    }

    static StorageCheck examine(Disk disk) throws IOException {
        NodeIdentity identity = NodeIdentity.read(disk);
        Recovery recovery = new Recovery(disk, identity.partitions(), BucketLimits.DEFAULT, StorageEvents.NONE);
        recovery.run();
        List<String> lines = new ArrayList<>();
        lines.add("node        " + identity.node());
        lines.add("cluster     " + (identity.cluster().isEmpty() ? "none (standalone node)" : identity.cluster()));
        lines.add("formation   " + (identity.formation().isEmpty() ? "none" : identity.formation()));
        if (identity.left()) {
            lines.add("drained     yes: its data has moved to other nodes, and these replicas are not used");
        }
        lines.add("format      " + LogFormat.VERSION);
        lines.add("log         " + recovery.log().segments().size() + " segments, "
                + recovery.log().bytes() + " bytes, " + recovery.log().records() + " records");
        lines.add("snapshots   " + recovery.snapshotBytes() + " bytes");
        lines.add("");
        lines.add("partition  version  sessions  connected  queued  retained  bytes  state");
        List<RecoveredReplica> copies = new ArrayList<>();
        for (int partition = 0; partition < identity.partitions(); partition++) {
            RecoveredReplica copy = recovery.copy(partition);
            copies.add(copy);
            lines.add(line(copy));
        }
        lines.add("");
        lines.add(recovery.faults().isEmpty() ? "no faults" : recovery.faults().size() + " faults:");
        recovery.faults().forEach(fault -> lines.add((fault.harmless() ? "harmless  " : "damage    ") + fault));
        return new StorageCheck(lines, List.copyOf(recovery.faults()), copies, identity.node(), identity.formation());
    }

    private static String line(RecoveredReplica copy) {
        Bucket bucket = copy.bucket();
        String state = copy.damage() != null ? "damaged: " + copy.damage() : bucket == null ? "no replica" : "intact";
        if (bucket == null) {
            return copy.partition() + "  -  -  -  -  -  -  " + state;
        }
        BucketStatistics held = bucket.statistics();
        return copy.partition() + "  " + bucket.version().generation() + "."
                + bucket.version().number() + "  "
                + held.sessions().all() + "  " + held.sessions().connected() + "  "
                + held.queues().messages() + "  " + held.retained().messages()
                + "  " + held.bytes() + "  " + state;
    }

    /** Returns whether a node can start from this directory without data loss. */
    public boolean isIntact() {
        return copies.stream().allMatch(copy -> copy.damage() == null);
    }
}
