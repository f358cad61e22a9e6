package io.covey.storage.recovery;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageException;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.format.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;

/** The data directory of a stopped node, locked and opened for reading. */
public final class OfflineDirectory implements AutoCloseable {
    private final Disk disk;
    private final NodeIdentity identity;
    private final ChunkStore chunks;

    private OfflineDirectory(Disk disk) throws IOException {
        this.disk = disk;
        this.identity = NodeIdentity.read(disk);
        this.chunks = ChunkStore.open(disk.chunkDatabases(), identity.partitions(), true, StorageEvents.NONE);
    }

    /** @throws StorageException if a running node uses the directory, it belongs to no node, or it cannot be read */
    public static OfflineDirectory open(Path directory) {
        if (!directory.resolve(NodeIdentity.FILE).toFile().isFile()) {
            throw new StorageException(directory + " is not a node's directory: it has no " + NodeIdentity.FILE);
        }
        NioDisk disk = NioDisk.openForReading(directory);
        try {
            return new OfflineDirectory(disk);
        } catch (IOException failure) {
            StorageDirectory.close(disk, failure);
            throw unreadable(disk, failure);
        } catch (UnknownFormatException newer) {
            StorageDirectory.close(disk, newer);
            throw StorageException.newerRelease(disk.toString(), newer);
        } catch (StorageException rejected) {
            StorageDirectory.close(disk, rejected);
            throw rejected;
        }
    }

    private static StorageException unreadable(Disk disk, IOException failure) {
        return new StorageException("cannot read " + disk + ": " + NioDisk.reason(failure), failure);
    }

    public NodeIdentity identity() {
        return identity;
    }

    /** Returns the spilled messages. After {@link #recover}, they include those that only the log has. */
    public ChunkStore chunks() {
        return chunks;
    }

    /** Reads the snapshots and the log. */
    public Recovery recover() {
        try {
            Recovery recovery =
                    new Recovery(disk, chunks, BucketLimits.DEFAULT, DeferredDecoding.none(), StorageEvents.NONE);
            recovery.run();
            return recovery;
        } catch (IOException failure) {
            throw unreadable(disk, failure);
        }
    }

    @Override
    public void close() {
        chunks.close();
        try {
            disk.close();
        } catch (IOException failure) {
            throw unreadable(disk, failure);
        }
    }
}
