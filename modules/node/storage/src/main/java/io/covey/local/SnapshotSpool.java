package io.covey.local;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A temporary file with the snapshots of one online backup, which together may be too large for the heap. Thread-safe. */
final class SnapshotSpool implements AutoCloseable {
    /** The JDK copies each read and write through a direct buffer of its size. */
    private static final int PIECE_BYTES = 256 << 10;

    /** The space that must remain for the log, so that a backup does not make the node reject publishes. */
    private static final long FREE_BYTES_MIN = 128 << 20;

    private final FileChannel file;
    private final Map<Integer, Extent> extents = new HashMap<>();

    private record Extent(long position, int length) {}

    /** Creates the file in the data directory, or in the system's temporary directory if that lacks the space. */
    SnapshotSpool(@Nullable Path data, long bytes) throws IOException {
        Path directory = data != null && usableBytes(data) >= bytes + FREE_BYTES_MIN
                ? data
                : Path.of(System.getProperty("java.io.tmpdir"));
        if (usableBytes(directory) < bytes) {
            throw new IOException(
                    "neither the data directory nor " + directory + " has space for a snapshot of " + bytes + " bytes");
        }
        // On Unix, this option unlinks the file immediately, so that a crash leaves nothing behind.
        file = FileChannel.open(
                Files.createTempFile(directory, "covey-backup", ".tmp"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    private static long usableBytes(Path directory) {
        return directory.toFile().getUsableSpace();
    }

    /** Stores a partition's snapshot, and returns its length. */
    synchronized int write(int partition, List<byte[]> parts) throws IOException {
        long position = file.position();
        for (byte[] part : parts) {
            for (int at = 0; at < part.length; ) {
                at += file.write(ByteBuffer.wrap(part, at, Math.min(PIECE_BYTES, part.length - at)));
            }
        }
        Extent extent = new Extent(position, Math.toIntExact(file.position() - position));
        extents.put(partition, extent);
        return extent.length;
    }

    /** Returns the piece of a partition's snapshot that starts at this offset. */
    synchronized byte[] read(int partition, int offset) throws IOException {
        Extent extent = Objects.requireNonNull(extents.get(partition));
        ByteBuffer piece = ByteBuffer.allocate(Math.min(PIECE_BYTES, extent.length - offset));
        while (piece.hasRemaining()) {
            if (file.read(piece, extent.position + offset + piece.position()) < 0) {
                throw new IOException("the snapshot of partition " + partition + " is truncated");
            }
        }
        return piece.array();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
