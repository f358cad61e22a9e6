package io.covey.storage;

/**
 * The persistence settings of a node.
 *
 * @param durability OS or FSYNC
 * @param reserveBytes the free space below which new messages are rejected, so that acknowledgements can still be
 *     written
 * @param logBytesMin the log size below which no compaction runs
 * @param segmentBytes the size of one log segment
 * @param syncIntervalMillis how long written records may wait for a sync that no acknowledgement needs
 * @param scrubIntervalMillis the time from the end of one scrub to the start of the next, or 0 for no scrub
 */
public record StorageSettings(
        Durability durability,
        long reserveBytes,
        long logBytesMin,
        int segmentBytes,
        long syncIntervalMillis,
        long scrubIntervalMillis) {
    /** The default sync interval. */
    public static final long SYNC_INTERVAL_MILLIS = 100;

    /**
     * The segment size. The log rolls to a new segment after the record that exceeds it. A recovery has two whole
     * segments in memory, next to the buckets.
     */
    static final int SEGMENT_BYTES =
            (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);

    /** Creates settings without a scrub. */
    public StorageSettings(
            Durability durability, long reserveBytes, long logBytesMin, int segmentBytes, long syncIntervalMillis) {
        this(durability, reserveBytes, logBytesMin, segmentBytes, syncIntervalMillis, 0);
    }

    /** Creates settings with the default sync interval, and without a scrub. */
    public StorageSettings(Durability durability, long reserveBytes, long logBytesMin, int segmentBytes) {
        this(durability, reserveBytes, logBytesMin, segmentBytes, SYNC_INTERVAL_MILLIS);
    }

    public StorageSettings withScrubInterval(long millis) {
        return new StorageSettings(durability, reserveBytes, logBytesMin, segmentBytes, syncIntervalMillis, millis);
    }

    /** Returns the default settings: a 64 MiB reserve, and no compaction below 64 MiB of log. */
    public static StorageSettings of(Durability durability) {
        return new StorageSettings(durability, 64L << 20, 64L << 20, SEGMENT_BYTES);
    }
}
