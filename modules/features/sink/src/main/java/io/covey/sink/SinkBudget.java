package io.covey.sink;

/**
 * Divides the space for backlogs among the sinks.
 *
 * @param usedBytes the backlogs of all sinks, with the dead letters that count towards the limit in question
 * @param sharedBytesMax the limit for all sinks that have none of their own
 * @param diskBytesMax the disk budget
 * @param deadLetterShare what dead letters may always take, so that a few invalid rows do not keep a full sink from draining
 */
record SinkBudget(int sinks, long usedBytes, long sharedBytesMax, long diskBytesMax, long deadLetterShare) {
    /** Sinks reject their own publishes before a full disk budget rejects all publishes. */
    private static final int DISK_PERCENT = 80;

    SinkBudget withUsed(long bytes) {
        return new SinkBudget(sinks, bytes, sharedBytesMax, diskBytesMax, deadLetterShare);
    }

    /** Returns the effective limit of a sink with this {@code queue-bytes} and this backlog. */
    long limit(long configuredBytes, long ownBytes) {
        long wanted = configuredBytes > 0 ? configuredBytes : share(sharedBytesMax, ownBytes);
        return Math.min(wanted, share(diskBytesMax / 100 * DISK_PERCENT, ownBytes));
    }

    /**
     * Returns the bytes of dead letters that do not count towards the sink's backlog. Rows that are already queued can become
     * dead letters above their limit, so the backlog's limit is the last resort.
     */
    long reservedBytes(long deadLetterBytes) {
        return Math.min(deadLetterBytes, deadLetterShare);
    }

    /** A sink may use what the others leave, but always its equal share. */
    private long share(long bytes, long ownBytes) {
        return Math.max(bytes / sinks, bytes - (usedBytes - ownBytes));
    }

    /** Returns whether a sink may add to its dead letters. With its reason, one can be many times as large as its row. */
    boolean admitsDeadLetters(long deadLetterBytes) {
        return usedBytes <= diskBytesMax / 100 * DISK_PERCENT || deadLetterBytes <= deadLetterShare;
    }
}
