package io.covey.bucket.numbering;

/**
 * Converts the cluster time into numbers that keep growing when their counter is lost or rolled back. Each scale exceeds
 * the average rate of its counter.
 */
public enum TimeScale {
    /** Epochs after a forced recovery. A change of the partition count multiplies them, so they must stay small. */
    EPOCH(0, 16),
    /** The numbers of REST publishes with a message id. */
    MESSAGE_ID(0, 128),
    /**
     * Outbox and QoS 2 numbers. The base exceeds all that a bucket assigns without the time. A much larger scale would
     * overflow where a number is multiplied by the partition count, or by the size of a page of events.
     */
    PUBLISH(1L << 48, 256),
    /** Positions in a sink's queue or a deferred queue, which add the entry's sequence. */
    POSITION(0, 1 << 16);

    private final long base;
    private final long perMillisecond;

    TimeScale(long base, long perMillisecond) {
        this.base = base;
        this.perMillisecond = perMillisecond;
    }

    public long numberAt(long millis) {
        return base + millis * perMillisecond;
    }

    public long millisOf(long number) {
        return (number - base) / perMillisecond;
    }
}
