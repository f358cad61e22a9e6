package io.covey.storage.disk;

import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ballast file that reserves disk space. When the device is full, the file shrinks in steps, so the node can still
 * persist acknowledgements, deliveries and session deletions while it rejects new messages.
 *
 * <p>Half of its base size is for the log. The rest is for compaction, which can delete a segment only after it has
 * written a snapshot of every bucket. That share grows with the data that is only in the log. Thread-safe.
 */
public final class DiskReserve {
    public static final String FILE = "covey.reserve";

    private static final int PIECE_BYTES_MAX = 1 << 20;
    private static final int PIECE_BYTES_MIN = 512;
    private static final int PIECES = 32;

    /** With this much free space beyond what compaction needs, the file keeps its base size, which saves the writes. */
    private static final long AMPLE_BYTES = 4L << 30;

    /** The need for space rises and falls with each compaction, so the file shrinks only after this time. */
    private static final long SHRINK_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.DiskReserve");

    private final Disk disk;
    private final long baseBytes;
    private final int pieceBytes;
    private Disk.@Nullable Output output;

    /** The size of the file. Changed only under the lock. */
    private volatile long held;

    /** The space that the next compaction needs. */
    private volatile long needed;

    /** The space that the log must leave. Less than {@link #needed} if the disk never had that much. */
    private volatile long forCompaction;

    /** Whether the file is below its target size because the device was full. */
    private volatile boolean depleted;

    /** The free space that running writes count on, and that the file must not take back. */
    private long lent;

    private long fullyNeededNanos = System.nanoTime();
    private boolean closed;

    /** Continues with the previous process's file, because another program could take the space of a deleted one. */
    public DiskReserve(Disk disk, long baseBytes) throws IOException {
        this.disk = disk;
        this.baseBytes = baseBytes;
        this.pieceBytes = (int) Math.max(PIECE_BYTES_MIN, Math.min(PIECE_BYTES_MAX, baseBytes / PIECES));
        needed = baseBytes / 2;
        forCompaction = needed;
        if (baseBytes == 0) {
            disk.delete(FILE);
        } else if (disk.list().contains(FILE)) {
            held = disk.size(FILE);
            output = disk.append(FILE);
        }
    }

    /** Frees space for the small files that a start creates, if the device is full. */
    public void releaseForStart() throws IOException {
        if (usableBytes() < pieceBytes) {
            release(pieceBytes, 0);
        }
    }

    /** A write that can be retried after a failure. */
    public interface RetryableWrite {
        void run() throws IOException;
    }

    /** Runs a log write. If the device is full, shrinks the reserve and retries, but leaves the share of compaction. */
    public void writeLog(long bytes, RetryableWrite write) throws IOException {
        write(bytes, forCompaction, write);
    }

    /** Runs a write needed to start a compaction. If the device is full, it may use a little of compaction's share. */
    public void writeToStartCompaction(long bytes, RetryableWrite write) throws IOException {
        write(bytes, forCompaction - margin(), write);
    }

    /** Runs a write that will free space, such as a snapshot. If the device is full, it may use the whole reserve. */
    public void writeWithFullReserve(long bytes, RetryableWrite write) throws IOException {
        // Without this check the reserve would shrink for a file that does not fit anyway.
        if (usableBytes() + held < bytes) {
            throw new IOException("No space left on device for a file of " + bytes + " bytes");
        }
        write(bytes, 0, write);
    }

    private void write(long bytes, long leave, RetryableWrite write) throws IOException {
        // Keep the log from taking the space that the reserve has just released for a snapshot.
        if (held < leave && usableBytes() - bytes < leave - held) {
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

    /** Returns how much a write of queue files may use. */
    public long lendableBytes() throws IOException {
        return Math.max(0, usableBytes() + held - margin());
    }

    /** Frees space for a write of queue files in advance, because RocksDB must be reopened after a failed write. */
    public void lend(long bytes, RetryableWrite write) throws IOException {
        long wanted = bytes + margin() / 2; // for RocksDB's metadata, and for the log meanwhile
        synchronized (this) {
            if (lendableBytes() < bytes) {
                throw new IOException("No space left on device for " + bytes + " bytes of queue files");
            }
            long lacking = wanted - usableBytes();
            if (lacking > 0) {
                release(lacking, 0);
            }
            lent += wanted;
        }
        try {
            write.run();
        } finally {
            synchronized (this) {
                lent -= wanted;
            }
        }
    }

    /**
     * Returns whether a write failed because the process ran out of file descriptors, which freeing space cannot fix.
     */
    private static boolean isOutOfDescriptors(IOException failure) {
        return String.valueOf(failure.getMessage()).contains("Too many open files");
    }

    public DiskActivity activity() {
        return disk.activity();
    }

    /** Returns the allowance for what is written between two measurements. */
    public long margin() {
        return baseBytes / 8;
    }

    /** Returns the free space, capped because some file systems report the largest number. */
    public long usableBytes() throws IOException {
        return Math.min(Long.MAX_VALUE / 4, disk.usableBytes());
    }

    /** Shrinks the file by at least this many bytes, but not below {@code leave}. Returns false if it cannot shrink. */
    private synchronized boolean release(long bytes, long leave) throws IOException {
        if (output == null || closed) {
            return false;
        }
        boolean shrinks = held > leave;
        if (shrinks) {
            long left = Math.max(leave, held - Math.max(bytes, pieceBytes));
            output.truncate(left);
            held = left;
        }
        depleted = depleted || held < targetBytes();
        return shrinks;
    }

    private long targetBytes() {
        return baseBytes - baseBytes / 2 + forCompaction;
    }

    /** Returns whether the reserve is smaller than it should be. */
    public boolean isDepleted() {
        return depleted;
    }

    /** Returns the size of the reserve in bytes. */
    public long held() {
        return held;
    }

    /** Sets how much additional space the next compaction takes at its peak. */
    public synchronized void expectCompaction(long bytes, long usableBytes) {
        needed = baseBytes == 0 ? 0 : Math.max(baseBytes / 2, bytes + margin());
        // A share that the disk cannot provide would block the acknowledgements that make the snapshots smaller.
        if (usableBytes - needed >= AMPLE_BYTES) {
            forCompaction = baseBytes / 2;
        } else if (needed < forCompaction || logBytesLeft(usableBytes) >= 2 * margin()) {
            forCompaction = needed;
        }
    }

    /** Returns the free space that there would be if the file had exactly the additional size that compaction needs. */
    public long spareBytes(long usableBytes) {
        return usableBytes + Math.max(0, held - baseBytes) - (needed - baseBytes / 2);
    }

    /** Returns how much the log can grow until a compaction no longer fits. May be negative. */
    public long logBytesLeft(long usableBytes) {
        return usableBytes + held - needed;
    }

    /** Returns whether the log has used up half of its part of the reserve, so that compaction must free space. */
    public boolean isTight(long usableBytes) {
        return logBytesLeft(usableBytes) < 2 * margin();
    }

    /** Refills the share of compaction from the space that it has just freed, before the log can use that space. */
    public synchronized void refillForCompaction() {
        try {
            while (depleted && held < forCompaction && usableBytes() > lent) {
                grow(forCompaction);
            }
        } catch (IOException diskFull) {
            LOG.debug("cannot refill the disk reserve for compaction; missingBytes={}", forCompaction - held);
        }
    }

    /**
     * Changes the file's size by one step towards its target. Returns whether there may be more to do.
     *
     * @param freeBytesMin the free space below which the node rejects messages
     */
    public synchronized boolean adjust(long freeBytesMin) throws IOException {
        long target = targetBytes();
        depleted = depleted && held < target;
        if (held <= target + baseBytes / 2) {
            fullyNeededNanos = System.nanoTime();
        }
        if (held == target) {
            return false;
        }
        long free = usableBytes() - lent;
        if (held > target) {
            // On a disk that stays full, the program that has filled it would take the space.
            boolean staysFull = free + held - target < freeBytesMin;
            if (!staysFull && (free < freeBytesMin || System.nanoTime() - fullyNeededNanos > SHRINK_DELAY_NANOS)) {
                release(held - target, target);
            }
            return false;
        }
        // A new file must not be the reason that a small volume counts as full.
        if (free < (output == null ? freeBytesMin + baseBytes : margin() + pieceBytes)) {
            return false;
        }
        grow(target);
        return true;
    }

    /**
     * Grows the file towards its target, by about this many bytes at most. Does nothing on a full disk, where the free
     * space may just have been released for a snapshot.
     */
    public synchronized void growBy(long bytesMax, long freeBytesMin) throws IOException {
        long wanted = Math.min(targetBytes(), Math.max(held, baseBytes) + bytesMax);
        boolean more = !depleted && !closed;
        while (more && held < wanted) {
            more = adjust(freeBytesMin);
        }
    }

    private synchronized void grow(long target) throws IOException {
        if (output == null) {
            output = disk.create(FILE);
        }
        byte[] piece = new byte[(int) Math.min(pieceBytes, target - held)];
        // Use random bytes, which a compressing file system cannot shrink.
        new SplittableRandom(held).nextBytes(piece);
        try {
            output.write(piece, 0, piece.length);
            held += piece.length;
        } catch (IOException diskFull) {
            depleted = true;
            output.truncate(held);
            throw diskFull;
        }
    }

    public synchronized void close() throws IOException {
        closed = true;
        if (output != null) {
            output.close();
        }
    }
}
