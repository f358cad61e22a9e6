package io.covey.storage;

/** Receives storage events for metrics. Called on storage and partition threads; must not block. */
public interface StorageEvents {
    /** Ignores all events. */
    StorageEvents NONE = new StorageEvents() {};

    /** Reports the progress of recovery. Log bytes count twice, since the log is read in two passes. */
    default void recovering(long readBytes, long allBytes) {}

    /** Reports a write to the log. */
    default void written(int bytes, long nanos) {}

    /** Reports an fsync of the log. */
    default void synced(long nanos) {}

    /** Reports that a snapshot was written. */
    default void snapshotWritten(long bytes, long nanos) {}

    /** Reports that the disk has become full, so that new messages are rejected, or has free space again. */
    default void full(boolean now) {}

    /** Reports a failed write, fsync or snapshot. */
    default void failed(String what) {}

    /** Reports the start or end of a {@code SyncFailureRecovery}, during which the node acknowledges nothing. */
    default void syncRecovering(boolean now) {}

    /** Reports a permanent disk failure. The listener must exit the process with the given message. */
    default void unusable(String why) {}
}
