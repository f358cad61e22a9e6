package io.covey.storage.recovery;

import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.storage.LogFormat;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageDamage;
import io.covey.storage.chunk.ChunkCopy;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.format.NodeIdentity;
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
    private static final int VERIFIED_BYTES = 1 << 20;

    /**
     * Reads all files of a directory.
     *
     * @throws StorageException if a running node uses the directory, it belongs to no node, or a newer release wrote it
     */
    public static StorageCheck examine(Path directory) {
        try (OfflineDirectory opened = OfflineDirectory.open(directory)) {
            return examine(opened, Quarantine.list(directory));
        }
    }

    private static StorageCheck examine(OfflineDirectory directory, List<Path> quarantined) {
        NodeIdentity identity = directory.identity();
        Recovery recovery = directory.recover();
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
        int queuesLine = lines.size();
        long spilled = 0;
        quarantined.forEach(path -> lines.add("quarantine  " + path));
        lines.add("");
        lines.add("partition  version  sessions  connected  queued  retained  bytes  state");
        List<RecoveredReplica> copies = new ArrayList<>();
        for (int partition = 0; partition < identity.partitions(); partition++) {
            RecoveredReplica copy = withChunksVerified(recovery.copy(partition), directory.chunks());
            spilled += copy.bucket() == null ? 0 : copy.bucket().spilled().messages();
            copies.add(copy);
            lines.add(line(copy));
        }
        lines.add(queuesLine, "queues      " + spilled + " messages on disk");
        List<StorageDamage> faults = new ArrayList<>(recovery.faults());
        faults.addAll(directory.chunks().damage());
        if (faults.stream().allMatch(StorageDamage::harmless)) { // no file that exists explains the damage
            for (RecoveredReplica copy : copies) {
                if (copy.damage() != null) {
                    faults.add(new StorageDamage("partition " + copy.partition(), copy.damage(), false));
                }
            }
        }
        lines.add("");
        lines.add(faults.isEmpty() ? "no faults" : faults.size() + " faults:");
        faults.forEach(fault -> lines.add((fault.harmless() ? "harmless  " : "damage    ") + fault));
        return new StorageCheck(lines, List.copyOf(faults), copies, identity.node(), identity.formation());
    }

    /** Reads every spilled message of a replica, and marks the replica as damaged if any is unreadable. */
    private static RecoveredReplica withChunksVerified(RecoveredReplica copy, ChunkStore chunks) {
        Bucket bucket = copy.bucket();
        if (bucket == null || copy.damage() != null) {
            return copy;
        }
        ChunkCopy reading =
                new ChunkCopy(copy.partition(), bucket.spilled().referenced(), List.of(chunks), range -> false);
        while (!reading.next(VERIFIED_BYTES).isEmpty()) {}
        long unreadable = reading.unavailable().messages();
        return unreadable == 0
                ? copy
                : new RecoveredReplica(
                        copy.partition(),
                        bucket,
                        "up to " + unreadable + " queued messages are damaged, or were not copied to this node yet");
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
