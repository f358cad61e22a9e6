package io.covey.sink;

/**
 * Adapts the number of rows in a worker's next write. It halves to find a failing row and after a timeout, follows the
 * distance between rejected rows, and doubles again after successes. Not thread-safe.
 */
final class BatchSize {
    /** After a timeout, the size grows when a write is this many times faster than the one that failed. */
    private static final int HEADROOM = 3;

    /** Without that headroom, a larger size is tried after this many full writes. */
    private static final int WRITES_BEFORE_RETRY = 32;

    private static final long FAST_MILLIS = 100;

    private final int max;
    private int size;

    /** The size that is believed not to time out. */
    private int ceiling;

    private long fastMillis;
    private int writesAtCeiling;

    /** The number of leading rows among which one fails, or 0. */
    private int suspects;

    private int sinceRejection;

    BatchSize(int max) {
        this.max = max;
        this.size = max;
        this.ceiling = max;
    }

    int next() {
        return Math.min(ceiling, isBisecting() ? (suspects + 1) / 2 : size);
    }

    boolean isBisecting() {
        return suspects > 0;
    }

    /** Records a write that the target has accepted as a whole. Call it before {@link #delivered}. */
    void succeeded(int rows, long millis) {
        if (rows >= size) {
            size = Math.min(max, 2 * size);
        }
        if (rows >= ceiling && (millis <= fastMillis || ++writesAtCeiling >= WRITES_BEFORE_RETRY)) {
            ceiling = Math.min(max, 2 * ceiling);
            writesAtCeiling = 0;
        }
    }

    void delivered(int rows) {
        suspects = Math.max(0, suspects - rows);
        sinceRejection = Math.min(max, sinceRejection + rows);
    }

    void bisect(int rows) {
        suspects = rows;
    }

    void timedOut(int rows, long millis) {
        ceiling = Math.max(1, rows / 2);
        fastMillis = Math.max(FAST_MILLIS, millis / HEADROOM);
        writesAtCeiling = 0;
    }

    /** Records that the first row was removed as a dead letter. */
    void rejected() {
        size = Math.min(max, sinceRejection + 1);
        sinceRejection = 0;
        suspects = 0;
    }
}
