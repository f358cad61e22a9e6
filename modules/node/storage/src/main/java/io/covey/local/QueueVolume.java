package io.covey.local;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** The volume that holds the queue files. */
public interface QueueVolume {
    /** A volume that never fills up. */
    QueueVolume UNBOUNDED = () -> new Space(1L << 50, 1L << 50, 0);

    /** Returns the current size and free space. Blocks on the disk. */
    Space measure() throws IOException;

    /**
     * The sizes of a volume.
     *
     * @param reserveBytes the free space below which publishes are rejected
     * @param logBytes the size of this node's log and snapshots, if they are on this volume
     * @param snapshotBytes the part of that which is snapshots
     */
    record Space(long totalBytes, long usableBytes, long reserveBytes, long logBytes, long snapshotBytes) {
        private static final long HEADROOM_BYTES_MAX = 256L << 20;

        public Space(long totalBytes, long usableBytes, long reserveBytes) {
            this(totalBytes, usableBytes, reserveBytes, 0, 0);
        }

        /** Returns the space for copied replicas. They leave 5 % of a small volume to the log and to compaction. */
        long spareBytes() {
            return usableBytes - reserveBytes - Math.min(totalBytes / 20, HEADROOM_BYTES_MAX);
        }
    }

    /** Returns the volume of a data directory's queues, which may be a mount point or link of their own. */
    static QueueVolume of(Path dataDirectory, long reserveBytes) {
        Path queues = dataDirectory.resolve("queues");
        return () -> {
            FileStore store = Files.getFileStore(Files.isDirectory(queues) ? queues : dataDirectory);
            boolean hasLog = store.equals(Files.getFileStore(dataDirectory));
            long snapshotBytes = hasLog ? sizeOf(dataDirectory, "*.{snap,new}") : 0;
            long logBytes = hasLog ? snapshotBytes + sizeOf(dataDirectory, "*.seg") : 0;
            return new Space(store.getTotalSpace(), store.getUsableSpace(), reserveBytes, logBytes, snapshotBytes);
        };
    }

    private static long sizeOf(Path dataDirectory, String glob) throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dataDirectory, glob)) {
            for (Path file : files) {
                bytes += file.toFile().length(); // 0 if it was just deleted
            }
        }
        return bytes;
    }
}
