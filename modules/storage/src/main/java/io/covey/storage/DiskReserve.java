package io.covey.storage;

import java.io.IOException;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ballast file that reserves disk space for the log and snapshots. When the device is full, the file shrinks in
 * steps, so the node can still persist acknowledgements, deliveries and session deletions while it rejects new
 * messages.
 *
 * <p>The last half is reserved for compaction, whose snapshots allow old log segments to be deleted. The
 * {@link Compactor} refills the file when space is available again.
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

    /** Whether the file is below its target size because the device was full. */
    private boolean depleted;

    DiskReserve(Disk disk, long bytesMax) {
        this.disk = disk;
        this.bytesMax = bytesMax;
        this.pieceBytes = (int) Math.max(PIECE_BYTES_MIN, Math.min(PIECE_BYTES_MAX, bytesMax / PIECES));
    }

    /** A write that can be retried after a failure. */
    interface RetryableWrite {
        void run() throws IOException;
    }

    /**
     * Runs a log write. If the device is full, shrinks the reserve and retries, but leaves the half reserved for
     * compaction.
     */
    void writeLog(long bytes, RetryableWrite write) throws IOException {
        writeLog(bytes, forCompaction(), write);
    }

    /**
     * Runs a write needed to start a compaction. If the device is full, it may use a quarter of the half reserved for
     * compaction.
     */
    void writeToStartCompaction(long bytes, RetryableWrite write) throws IOException {
        writeLog(bytes, forCompaction() - forCompaction() / 4, write);
    }

    /** Runs a write that will free space, such as a snapshot. If the device is full, it may use the whole reserve. */
    void writeWithFullReserve(long bytes, RetryableWrite write) throws IOException {
        writeLog(bytes, 0, write);
    }

    private void writeLog(long bytes, long leave, RetryableWrite write) throws IOException {
        // Keep the log from taking the space that the reserve has just released for a snapshot.
        if (held < leave && disk.usableBytes() - bytes < leave - held) {
            throw new IOException("disk full: the remaining reserve is needed for compaction");
        }
        while (true) {
            try {
                write.run();
                return;
            } catch (IOException failure) {
                if (isOutOfDescriptors(failure) || !release(bytes, leave)) {
                    throw failure;
                }
            }
        }
    }

    /**
     * Returns whether a write failed because the process ran out of file descriptors, which freeing space cannot fix.
     */
    private static boolean isOutOfDescriptors(IOException failure) {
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
        output.truncate(left);
        held = left;
        depleted = true;
        return true;
    }

    /** Returns whether the reserve is smaller than it should be. */
    synchronized boolean isDepleted() {
        return depleted;
    }

    /** Returns the size of the reserve in bytes. */
    synchronized long held() {
        return held;
    }

    /** Returns how many bytes the reserve is below its target size. */
    synchronized long missing() {
        return bytesMax - held;
    }

    /** Returns whether the log has used up half of its part of the reserve, so that compaction must free space. */
    synchronized boolean isTight(long usableBytes) {
        return depleted && usableBytes < bytesMax - bytesMax / 4 - held;
    }

    /**
     * Refills the half reserved for compaction from the space that a compaction has just freed, before the log can use
     * it.
     */
    synchronized void refillForCompaction() {
        try {
            while (depleted && held < forCompaction()) {
                fill();
            }
        } catch (IOException diskFull) {
            LOG.debug("cannot refill the disk reserve for compaction; missingBytes={}", forCompaction() - held);
        }
    }

    /** Grows the file by one chunk. */
    synchronized void fill() throws IOException {
        if (held >= bytesMax) {
            return;
        }
        if (output == null) {
            output = disk.create(FILE);
        }
        byte[] piece = new byte[(int) Math.min(pieceBytes, bytesMax - held)];
        // Use random bytes, which a compressing file system cannot shrink.
        new SplittableRandom(held).nextBytes(piece);
        try {
            output.write(piece, 0, piece.length);
            held += piece.length;
            depleted = depleted && held < bytesMax;
        } catch (IOException diskFull) {
            depleted = true;
            output.truncate(held);
            throw diskFull;
        }
    }

    synchronized void close() throws IOException {
        if (output != null) {
            output.close();
        }
    }
}
