package io.covey.bucket.queue;

/**
 * A session's state for one Shared Subscription: how many of the group's messages it has queued and completed. The
 * group uses these counts for flow control. After UNSUBSCRIBE, the state stays until its last message has left the
 * queue.
 */
public final class SharedSubscriptionState {
    /**
     * Completions are reported to the group in batches of this size, or when the queue has no more messages of the
     * group.
     */
    private static final long REPORT_BATCH_SIZE = 8;

    private final String filter;
    private long completed;
    private long reported;
    private int entries;

    /** Whether the last message came from an ordered group, which needs exact counts (ADR 0024). */
    private boolean ordered;

    /** The share's index in the snapshot that is being written. */
    private int snapshotIndex;

    public SharedSubscriptionState(String filter) {
        this.filter = filter;
    }

    public String filter() {
        return filter;
    }

    /** Returns how many messages the session has completed, dropped or returned to a round-robin group. */
    public long completed() {
        return completed;
    }

    public long reported() {
        return reported;
    }

    public boolean isOrdered() {
        return ordered;
    }

    public void setOrdered(boolean now) {
        ordered = now;
    }

    /** Corrects the count after messages were removed to be returned. An ordered group counts those itself. */
    public void countReturned(int messages) {
        completed -= ordered ? messages : 0;
    }

    /** Returns whether the queue has messages of the group. */
    public boolean hasEntries() {
        return entries > 0;
    }

    int entries() {
        return entries;
    }

    void countEntryAdded() {
        entries++;
    }

    /** Counts a message that left the queue for any reason as completed. */
    void countEntryRemoved() {
        entries--;
        completed++;
    }

    /** Counts a message as completed that expired before it could be queued. */
    public void countCompleted() {
        completed++;
    }

    public boolean isReportDue() {
        return completed - reported >= (ordered ? 1 : REPORT_BATCH_SIZE) || entries == 0 && completed > reported;
    }

    /** Returns whether a progress report to the group is due, and if so marks the current count as reported. */
    public boolean markReportedIfDue() {
        boolean due = isReportDue();
        reported = due ? completed : reported;
        return due;
    }

    int snapshotIndex() {
        return snapshotIndex;
    }

    public void indexInSnapshot(int index) {
        snapshotIndex = index;
    }

    /** Restores the counters from a snapshot. The entry count is rebuilt as the queue is read. */
    public void restoreCounters(long restoredCompleted, long restoredReported) {
        completed = restoredCompleted;
        reported = restoredReported;
    }
}
