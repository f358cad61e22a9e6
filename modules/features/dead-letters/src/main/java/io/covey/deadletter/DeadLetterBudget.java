package io.covey.deadletter;

/**
 * Divides the space for dead letters, which are never evicted. The queues of one kind get equal shares. The kinds do not
 * compete, so that adding a bridge cannot make a sink reject publishes.
 */
public enum DeadLetterBudget {
    SINKS(8),
    BRIDGES(2);

    private final int divisor;

    DeadLetterBudget(int divisor) {
        this.divisor = divisor;
    }

    /**
     * Returns the default limit of one dead-letter queue.
     *
     * @param sharedBytesMax the limit for the backlogs of all sinks, to which dead letters are added
     * @param queues the number of queues of this kind
     */
    public long share(long sharedBytesMax, int queues) {
        return sharedBytesMax / divisor / Math.max(1, queues);
    }
}
