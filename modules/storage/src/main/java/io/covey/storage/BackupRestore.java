package io.covey.storage;

import io.covey.bucket.Bucket;
import io.covey.bucket.Chunk;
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
        if (!Files.exists(file)) {
            throw new StorageException("cannot restore " + file + ": no such file");
        }
        List<Path> created = missingPaths(directory.toAbsolutePath().resolve(NioDisk.LOCK));
        try (InputStream in = Files.newInputStream(file);
                NioDisk disk = NioDisk.open(directory)) {
            try {
                return restore(new BackupReader(in, file.toString()), disk, node, cluster);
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

    private static BackupContents restore(BackupReader reader, Disk disk, String node, String cluster)
            throws IOException {
        ChunkDatabases databases = disk.chunkDatabases();
        if (!disk.list().isEmpty() || !databases.list().isEmpty()) {
            throw new StorageException(disk + " is not empty; move it away, or restore to another directory");
        }
        try {
            BackupContents contents;
            try (DirectorySink sink = new DirectorySink(disk)) {
                contents = reader.readTo(sink);
            }
            new NodeIdentity(node, cluster, contents.partitions()).write(disk);
            return contents;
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

    /** Writes everything but the identity, without which no node starts from an interrupted restore. */
    private static final class DirectorySink implements BackupReader.Sink, AutoCloseable {
        private final Disk disk;
        private ChunkStore store = ChunkStore.none(0);

        DirectorySink(Disk disk) {
            this.disk = disk;
        }

        @Override
        public void head(int format, int partitions, int buckets) throws IOException {
            store = ChunkStore.open(disk.chunkDatabases(), partitions, false, StorageEvents.NONE);
        }

        @Override
        public void bucket(int partition, Bucket bucket, byte[] bytes) throws IOException {
            new SnapshotFile(partition, 0, true).write(disk, bucket.version(), bytes, bytes.length);
        }

        @Override
        public void chunks(int partition, List<Chunk> chunks) throws IOException {
            if (!(chunks.isEmpty() ? store.awaitWritten(partition) : store.addAndThrottle(partition, chunks))) {
                throw new IOException("cannot write queued messages: " + store.lastFailure());
            }
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
