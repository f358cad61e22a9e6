package io.covey.storage.backup;

import io.covey.bucket.model.FormatVersion;
import io.covey.storage.StorageException;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.format.NodeIdentity;
import io.covey.storage.rocksdb.ChunkDatabases;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Creates a node's directory from a {@link BackupFile}. */
public final class BackupRestore {
    /** The empty file that marks a directory as restored for a drill. */
    public static final String DRILL_FILE = "drill";

    /**
     * The directory to create.
     *
     * @param cluster the cluster's name, or the empty string for a standalone node
     * @param partitions the new partition count, or 0 for that of the backup
     * @param formatLimit the node's {@code cluster.format-version}; a backup with newer data is rejected
     */
    public record Target(
            Path directory, String node, String cluster, int partitions, boolean isDrill, int formatLimit) {}

    private BackupRestore() {}

    /**
     * Restores a backup into an empty or new directory. After a failure, the directory is as it was before.
     *
     * @param cluster the cluster's name, or the empty string for a standalone node
     * @throws StorageException if the directory is not empty or not writable, or the file is not a valid backup
     */
    public static BackupContents restore(Path file, Path directory, String node, String cluster) {
        return restore(file, directory, node, cluster, 0).backup();
    }

    /**
     * Like {@link #restore(Path, Path, String, String)}, but redistributes the data to another partition count.
     *
     * @param partitions the new count, or 0 for that of the backup
     */
    public static RestoreResult restore(Path file, Path directory, String node, String cluster, int partitions) {
        return restore(file, new Target(directory, node, cluster, partitions, false, FormatVersion.NEWEST));
    }

    /** Like {@link #restore(Path, Path, String, String)}, with all options. */
    public static RestoreResult restore(Path file, Target target) {
        if (!Files.exists(file)) {
            throw new StorageException("cannot restore " + file + ": no such file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return restore(in, file.toString(), target);
        } catch (IOException failure) {
            throw failed(file.toString(), target, failure);
        }
    }

    /** Like {@link #restore(Path, Target)}, but reads a stream, which error messages call {@code source}. */
    public static RestoreResult restore(InputStream in, String source, Target target) {
        Path directory = target.directory();
        List<Path> created = missingPaths(directory.toAbsolutePath().resolve(NioDisk.LOCK));
        try (NioDisk disk = NioDisk.open(directory)) {
            try {
                return restore(new BackupReader(in, source), disk, new RedistributingSink(disk, target), target);
            } catch (IOException | RuntimeException | OutOfMemoryError failure) {
                for (Path path : created) {
                    Files.delete(path);
                }
                throw failure;
            }
        } catch (IOException failure) {
            throw failed(source, target, failure);
        }
    }

    private static StorageException failed(String source, Target target, IOException failure) {
        return new StorageException(
                "cannot restore " + source + " to " + target.directory() + ": " + NioDisk.reason(failure), failure);
    }

    /** Returns the path and its ancestors as far as they do not exist, the deepest first. */
    private static List<Path> missingPaths(Path deepest) {
        List<Path> missing = new ArrayList<>();
        Path path = deepest.normalize();
        while (path != null && Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
            missing.add(path);
            path = path.getParent();
        }
        return missing;
    }

    private static RestoreResult restore(BackupReader reader, Disk disk, RedistributingSink sink, Target target)
            throws IOException {
        ChunkDatabases databases = disk.chunkDatabases();
        if (!disk.list().isEmpty() || !databases.list().isEmpty()) {
            throw new StorageException(disk + " is not empty; move it away, or restore to another directory");
        }
        try {
            RestoreResult result;
            try (sink) {
                result = sink.finish(reader.readTo(sink));
            }
            if (target.isDrill()) { // before the identity, without which no node starts
                disk.create(DRILL_FILE).close();
                disk.forceDirectory();
            }
            new NodeIdentity(target.node(), target.cluster(), result.partitions())
                    .withFormat(sink.formatMin())
                    .write(disk);
            return result;
        } catch (IOException | RuntimeException | OutOfMemoryError failure) {
            for (String name : disk.list()) { // the directory was empty and is locked, so all files are ours
                disk.delete(name);
            }
            for (String name : databases.list()) {
                databases.delete(name);
            }
            disk.delete(RocksDatabases.DIRECTORY);
            throw failure;
        }
    }
}
