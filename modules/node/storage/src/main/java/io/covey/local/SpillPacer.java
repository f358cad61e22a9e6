package io.covey.local;

import java.util.concurrent.TimeUnit;

/**
 * Limits the time that a node spends on slices of spills that can wait. A slice takes far longer than the batch that
 * carries it, so a slice with every batch would delay clients by seconds. A bucket that grows is not limited. Each
 * method runs on the thread of its partition.
 */
final class SpillPacer {
    /** Slices get a fifth of the time. The node's backups need as much again for the slices of other owners. */
    private static final int PAUSE_FACTOR = 4;

    /** Bounds the pause after a slice that was itself delayed, such as by garbage collection. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final boolean[] running;
    private final long[] startedAtNanos;

    /** The spillable bytes above which a bucket ignores the pause: it has regained half of its last slice. */
    private final long[] bytesMax;

    private volatile long resumeAtNanos;

    SpillPacer(int partitions, long nowNanos) {
        running = new boolean[partitions];
        startedAtNanos = new long[partitions];
        bytesMax = new long[partitions];
        resumeAtNanos = nowNanos;
    }

    /** Returns whether a bucket with this many spillable bytes may spill a slice with its next batch. */
    boolean tryStart(int partition, long bytes, long nowNanos) {
        boolean paused = nowNanos - resumeAtNanos < 0;
        if (paused && !running[partition] && bytes <= bytesMax[partition]) {
            return false;
        }
        running[partition] = true;
        startedAtNanos[partition] = nowNanos;
        bytesMax[partition] = bytes;
        return true;
    }

    boolean isRunning(int partition) {
        return running[partition];
    }

    /** Starts the pause once the batch with the slice has been applied, and has left this many bytes. */
    void finish(int partition, long bytes, long nowNanos) {
        bytesMax[partition] = (bytesMax[partition] + bytes) / 2;
        running[partition] = false;
        resumeAtNanos = nowNanos + Math.min(PAUSE_NANOS_MAX, PAUSE_FACTOR * (nowNanos - startedAtNanos[partition]));
    }
}
