package io.covey.storage;

/**
 * The persistence settings of a node.
 *
 * @param durability OS or FSYNC
 * @param reserveBytes the free space below which new messages are rejected, so that acknowledgements can still be
 *     written
 * @param logBytesMin the log size below which no compaction runs
 * @param segmentBytes the size of one log segment
 */
public record StorageSettings(Durability durability, long reserveBytes, long logBytesMin, int segmentBytes) {
    /** The segment size. The log rolls to a new segment after the record that exceeds it. */
    static final int SEGMENT_BYTES = 16 << 20;

    /** Returns the default settings: a 64 MiB reserve, and no compaction below 64 MiB of log. */
    public static StorageSettings of(Durability durability) {
        return new StorageSettings(durability, 64L << 20, 64L << 20, SEGMENT_BYTES);
    }
}
