package io.covey.storage.format;

import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.ByteWriter;
import io.covey.storage.FileNames;
import io.covey.storage.LogFormat;
import io.covey.storage.StorageException;
import io.covey.storage.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The identity of the node that owns a data directory, and its persistent cluster metadata. Stored as a small
 * checksummed text file that is replaced atomically.
 *
 * @param node the node's name
 * @param cluster the cluster's name, or the empty string for a standalone node
 * @param partitions the number of partitions
 * @param formation the random id generated when the cluster first formed, or when a standalone node first started a
 *     bridge; empty before that
 * @param agreed the agreed cluster size in the cluster layer's encoding, or 0 if unknown
 * @param left whether the node was drained and has not rejoined since
 * @param clockAhead the offset of the system clock from the cluster time, in milliseconds
 * @param format the {@link FormatVersion} that the node writes; an older release has left a lower number
 * @param lastQuorum the member ids of the last quorum in which the node voted, separated by commas; may be empty
 * @param removed the dead nodes that were removed from the cluster, in the cluster layer's encoding; may be empty
 * @param clockHistory the offsets of the system clock before {@code clockAhead}, encoded; may be empty
 * @param unsynced whether the device may lack confirmed writes
 * @param bootTime a boot id, a colon, and the cluster time at which that boot's monotonic clock was 0; may be empty
 * @param backupCount the cluster's backup count, or -1 if it is not recorded
 */
public record NodeIdentity(
        String node,
        String cluster,
        int partitions,
        String formation,
        long agreed,
        boolean left,
        long clockAhead,
        int format,
        String lastQuorum,
        String removed,
        String clockHistory,
        UnsyncedWrites unsynced,
        String bootTime,
        int backupCount) {
    public static final String FILE = FileNames.IDENTITY;

    private static final String HEAD = "covey-storage ";

    /** Creates the identity of a node that has not joined a cluster yet. */
    public NodeIdentity(String node, String cluster, int partitions) {
        this(node, cluster, partitions, "", 0, false, 0, FormatVersion.OLDEST, "", "", "", UnsyncedWrites.NONE, "", -1);
    }

    public NodeIdentity formedAs(String newFormation) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                newFormation,
                agreed,
                left,
                clockAhead,
                format,
                lastQuorum,
                removed,
                clockHistory,
                unsynced,
                bootTime,
                backupCount);
    }

    public NodeIdentity agreedOn(long size) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                size,
                left,
                clockAhead,
                format,
                lastQuorum,
                removed,
                clockHistory,
                unsynced,
                bootTime,
                backupCount);
    }

    public NodeIdentity withDrained(boolean drained) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                agreed,
                drained,
                clockAhead,
                format,
                lastQuorum,
                removed,
                clockHistory,
                unsynced,
                bootTime,
                backupCount);
    }

    public NodeIdentity withClockAhead(long millis, String history) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                agreed,
                left,
                millis,
                format,
                lastQuorum,
                removed,
                history,
                unsynced,
                bootTime,
                backupCount);
    }

    public NodeIdentity withBootTime(String time) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                agreed,
                left,
                clockAhead,
                format,
                lastQuorum,
                removed,
                clockHistory,
                unsynced,
                time,
                backupCount);
    }

    public NodeIdentity withFormat(int version) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                agreed,
                left,
                clockAhead,
                version,
                lastQuorum,
                removed,
                clockHistory,
                unsynced,
                bootTime,
                backupCount);
    }

    public NodeIdentity withLastQuorum(String members) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                agreed,
                left,
                clockAhead,
                format,
                members,
                removed,
                clockHistory,
                unsynced,
                bootTime,
                backupCount);
    }

    public NodeIdentity withRemoved(String nodes) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                agreed,
                left,
                clockAhead,
                format,
                lastQuorum,
                nodes,
                clockHistory,
                unsynced,
                bootTime,
                backupCount);
    }

    public NodeIdentity withUnsynced(UnsyncedWrites writes) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                agreed,
                left,
                clockAhead,
                format,
                lastQuorum,
                removed,
                clockHistory,
                writes,
                bootTime,
                backupCount);
    }

    public NodeIdentity withBackupCount(int count) {
        return new NodeIdentity(
                node,
                cluster,
                partitions,
                formation,
                agreed,
                left,
                clockAhead,
                format,
                lastQuorum,
                removed,
                clockHistory,
                unsynced,
                bootTime,
                count);
    }

    public void write(Disk disk) throws IOException {
        String text = HEAD + format + "\nnode=" + node + "\ncluster=" + cluster
                + "\npartitions="
                + partitions + "\nformation=" + formation + "\nagreed=" + agreed + (left ? "\nleft=true" : "")
                + (backupCount < 0 ? "" : "\nbackup-count=" + backupCount)
                + (clockAhead == 0 ? "" : "\nclock-ahead=" + clockAhead)
                + (clockHistory.isEmpty() ? "" : "\nclock-history=" + clockHistory)
                + (bootTime.isEmpty() ? "" : "\nboot-time=" + bootTime)
                + (lastQuorum.isEmpty() ? "" : "\nlast-quorum=" + lastQuorum)
                + (unsynced == UnsyncedWrites.NONE ? "" : "\nunsynced=" + unsynced)
                + (removed.isEmpty() ? "" : "\nremoved=" + removed) + "\n";
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        String sum = String.format("crc32c=%08x%n", LogFormat.crc(bytes, 0, bytes.length));
        byte[] file = new ByteWriter(bytes.length + 32)
                .raw(bytes)
                .raw(sum.getBytes(StandardCharsets.UTF_8))
                .toByteArray();
        String unfinished = FILE + FileNames.UNFINISHED;
        try (Disk.Output out = disk.create(unfinished)) {
            out.write(file, 0, file.length);
            out.force();
        }
        disk.rename(unfinished, FILE);
        disk.forceDirectory();
    }

    /**
     * Reads the file, which must exist.
     *
     * @throws StorageException if the file is corrupt, or a newer release wrote it
     */
    public static NodeIdentity read(Disk disk) throws IOException {
        String text = new String(disk.read(FILE), StandardCharsets.UTF_8);
        int sumAt = text.lastIndexOf("crc32c=");
        String[] lines = text.split("\n");
        if (!lines[0].startsWith(HEAD) || sumAt < 0) {
            throw new StorageException(
                    "storage.directory: " + disk + "/" + FILE + " is corrupt; restore it from a backup");
        }
        int format = readFormat(disk, lines[0].substring(HEAD.length()).strip());
        byte[] covered = text.substring(0, sumAt).getBytes(StandardCharsets.UTF_8);
        String sum = String.format("crc32c=%08x", LogFormat.crc(covered, 0, covered.length));
        if (!text.substring(sumAt).strip().equals(sum)) {
            throw new StorageException("storage.directory: " + disk + "/" + FILE + " fails its checksum");
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (String line : lines) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                values.put(line.substring(0, equals), line.substring(equals + 1).strip());
            }
        }
        return new NodeIdentity(
                values.getOrDefault("node", ""),
                values.getOrDefault("cluster", ""),
                Integer.parseInt(values.getOrDefault("partitions", "0")),
                values.getOrDefault("formation", ""),
                Long.parseLong(values.getOrDefault("agreed", "0")),
                Boolean.parseBoolean(values.get("left")),
                Long.parseLong(values.getOrDefault("clock-ahead", "0")),
                format,
                values.getOrDefault("last-quorum", ""),
                values.getOrDefault("removed", ""),
                values.getOrDefault("clock-history", ""),
                UnsyncedWrites.valueOf(values.getOrDefault("unsynced", "NONE")),
                values.getOrDefault("boot-time", ""),
                Integer.parseInt(values.getOrDefault("backup-count", "-1")));
    }

    private static int readFormat(Disk disk, String version) {
        int number;
        try {
            number = Integer.parseInt(version);
        } catch (NumberFormatException noNumber) {
            throw new StorageException(
                    "storage.directory: " + disk + "/" + FILE + " is corrupt; restore it from a backup", noNumber);
        }
        if (number > FormatVersion.NEWEST) {
            throw new StorageException("storage.directory: " + disk + " has format " + number
                    + ", this release reads up to " + FormatVersion.NEWEST + "; this data requires a newer release");
        }
        return number;
    }
}
