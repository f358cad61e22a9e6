package io.covey.storage.backup;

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
        if (!Files.exists(file)) {
            throw new StorageException("cannot restore " + file + ": no such file");
        }
        List<Path> created = missingPaths(directory.toAbsolutePath().resolve(NioDisk.LOCK));
        try (InputStream in = Files.newInputStream(file);
                NioDisk disk = NioDisk.open(directory)) {
            try {
                return restore(
                        new BackupReader(in, file.toString()),
                        disk,
                        new RedistributingSink(disk, directory, partitions),
                        node,
                        cluster);
            } catch (IOException | RuntimeException | OutOfMemoryError failure) {
                for (Path path : created) {
                    Files.delete(path);
                }
                throw failure;
            }
        } catch (IOException failure) {
            throw new StorageException(
                    "cannot restore " + file + " to " + directory + ": " + NioDisk.reason(failure), failure);
        }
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

    private static RestoreResult restore(
            BackupReader reader, Disk disk, RedistributingSink sink, String node, String cluster) throws IOException {
        ChunkDatabases databases = disk.chunkDatabases();
        if (!disk.list().isEmpty() || !databases.list().isEmpty()) {
            throw new StorageException(disk + " is not empty; move it away, or restore to another directory");
        }
        try {
            RestoreResult result;
            try (sink) {
                result = sink.finish(reader.readTo(sink));
            }
            new NodeIdentity(node, cluster, result.partitions()).write(disk);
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
