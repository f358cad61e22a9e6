package io.covey.sink;

import io.covey.deadletter.DeadLetterBudget;

/**
 * Divides the space for backlogs and dead letters among the sinks.
 *
 * @param usedBytes the backlogs of all sinks, with the dead letters that count towards the limit in question
 * @param sharedBytesMax the limit for all sinks that have none of their own
 * @param diskBytesMax the disk budget
 */
record SinkBudget(int sinks, long usedBytes, long sharedBytesMax, long diskBytesMax) {
    /** Sinks reject their own publishes before a full disk budget rejects all publishes. */
    private static final int DISK_PERCENT = 80;

    /** Dead letters may always take this much, so that a few invalid rows do not keep a full sink from draining. */
    private static final int DEAD_LETTER_PERCENT = 10;

    SinkBudget withUsed(long bytes) {
        return new SinkBudget(sinks, bytes, sharedBytesMax, diskBytesMax);
    }

    /** Returns the effective limit of a sink with this {@code queue-bytes} and this backlog. */
    long limit(long configuredBytes, long ownBytes) {
        long wanted = configuredBytes > 0 ? configuredBytes : share(sharedBytesMax, ownBytes);
        return Math.min(wanted, share(diskBytesMax / 100 * DISK_PERCENT, ownBytes));
    }

    /** Returns the effective limit of a sink's dead letters. */
    long deadLetterLimit(long configuredBytes) {
        return configuredBytes > 0 ? configuredBytes : DeadLetterBudget.SINKS.share(sharedBytesMax, sinks);
    }

    /**
     * Returns the bytes of dead letters that count towards the sink's backlog. Rows that are already queued can become
     * dead letters above the limit, so there is a reserve before that last resort.
     */
    long deadLetterExcess(long configuredBytes, long deadLetterBytes) {
        long reserve = Math.min(
                deadLetterLimit(configuredBytes) + deadLetterLimit(0),
                diskBytesMax / 100 * DEAD_LETTER_PERCENT / sinks);
        return Math.max(0, deadLetterBytes - reserve);
    }

    /** A sink may use what the others leave, but always its equal share. */
    private long share(long bytes, long ownBytes) {
        return Math.max(bytes / sinks, bytes - (usedBytes - ownBytes));
    }

    /** Returns whether a sink may add to its dead letters. With its reason, one can be many times as large as its row. */
    boolean admitsDeadLetters(long deadLetterBytes) {
        return usedBytes <= diskBytesMax / 100 * DISK_PERCENT
                || deadLetterBytes <= diskBytesMax / 100 * DEAD_LETTER_PERCENT / sinks;
    }
}
