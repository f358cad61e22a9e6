package io.covey.storage;

import java.io.IOException;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that keeps space on the device for the log and for snapshots. When the device is full, this file shrinks piece by piece. So the node can still write
 * acknowledgements, deliveries and ends of sessions, while it refuses new messages.
 *
 * <p>The last half of the space is for compaction: new snapshots make it possible to delete old segments of the log, and so make room. The
 * {@link Compactor} fills the file again when the device has space.
 */
final class DiskReserve {
    static final String FILE = "covey.reserve";

    private static final int PIECE_BYTES_MAX = 1 << 20;
    private static final int PIECE_BYTES_MIN = 512;
    private static final int PIECES = 32;

    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

    private final Disk disk;
    private final long bytesMax;
    private final int pieceBytes;
    private Disk.@Nullable Output output;

    /** The size of the file. Changed only under the lock. */
    private volatile long held;

    /** Whether the file is smaller than it should be, because the device was full. */
    private boolean lacking;

    DiskReserve(Disk disk, long bytesMax) {
        this.disk = disk;
        this.bytesMax = bytesMax;
        this.pieceBytes = (int) Math.max(PIECE_BYTES_MIN, Math.min(PIECE_BYTES_MAX, bytesMax / PIECES));
    }

    /** A write that can be repeated after it has failed. */
    interface Write {
        void run() throws IOException;
    }

    /** Writes records of the log. If the device is full, the reserve shrinks to make room, but not below the half for compaction. */
    void lend(long bytes, Write write) throws IOException {
        lend(bytes, forCompaction(), write);
    }

    /** Writes what a compaction needs to begin. If the device is full, that may take a quarter of the half for compaction. */
    void lendToBegin(long bytes, Write write) throws IOException {
        lend(bytes, forCompaction() - forCompaction() / 4, write);
    }

    /** Writes a file that will make room, such as a snapshot. If the device is full, that may take all of the reserve. */
    void lendAll(long bytes, Write write) throws IOException {
        lend(bytes, 0, write);
    }

    private void lend(long bytes, long leave, Write write) throws IOException {
        // Otherwise the log would take the space that the reserve has just given up for a snapshot.
        if (held < leave && disk.usableBytes() - bytes < leave - held) {
            throw new IOException("what is left of the reserve is kept for compaction");
        }
        while (true) {
            try {
                write.run();
                return;
            } catch (IOException failure) {
                if (isForWantOfDescriptors(failure) || !release(bytes, leave)) {
                    throw failure;
                }
            }
        }
    }

    /** Whether a write has failed for want of file descriptors, so that more space would not help. */
    private static boolean isForWantOfDescriptors(IOException failure) {
        return String.valueOf(failure.getMessage()).contains("Too many open files");
    }

    private long forCompaction() {
        return bytesMax / 2;
    }

    /** Shrinks the file by at least this many bytes, but not below {@code leave}. Returns false if it cannot shrink. */
    private synchronized boolean release(long bytes, long leave) throws IOException {
        if (held <= leave || output == null) {
            return false;
        }
        long left = Math.max(leave, held - Math.max(bytes, pieceBytes));
        output.cut(left);
        held = left;
        lacking = true;
        return true;
    }

    /** Whether the reserve is smaller than it should be. */
    synchronized boolean isLacking() {
        return lacking;
    }

    /** The size of the reserve in bytes. */
    synchronized long held() {
        return held;
    }

    /** How many bytes the reserve lacks. */
    synchronized long missing() {
        return bytesMax - held;
    }

    /** Whether the log has used up half of its part of the reserve, so that compaction must make room. */
    synchronized boolean isTight(long usableBytes) {
        return lacking && usableBytes < bytesMax - bytesMax / 4 - held;
    }

    /** Fills the half for compaction from the space that a compaction has just made, before the log can take that space. */
    synchronized void refillForCompaction() {
        try {
            while (lacking && held < forCompaction()) {
                fill();
            }
        } catch (IOException noRoom) {
            LOG.debug("the reserve for compaction stays short of {} bytes", forCompaction() - held);
        }
    }

    /** Adds the next piece to the file. */
    synchronized void fill() throws IOException {
        if (held >= bytesMax) {
            return;
        }
        if (output == null) {
            output = disk.create(FILE);
        }
        byte[] piece = new byte[(int) Math.min(pieceBytes, bytesMax - held)];
        // Random bytes, since a file system could compress others.
        new SplittableRandom(held).nextBytes(piece);
        try {
            output.write(piece, 0, piece.length);
            held += piece.length;
            lacking = lacking && held < bytesMax;
        } catch (IOException noRoom) {
            lacking = true;
            output.cut(held);
            throw noRoom;
        }
    }

    synchronized void close() throws IOException {
        if (output != null) {
            output.close();
        }
    }
}
