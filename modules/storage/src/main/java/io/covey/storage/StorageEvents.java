package io.covey.storage;

/** Hears what happens in the storage, for metrics. Threads of the storage and of partitions call these methods, which must not block. */
public interface StorageEvents {
    /** Ignores all events. */
    StorageEvents NONE = new StorageEvents() {};

    /** The start has read this many bytes of the directory. The log counts twice, since it is read twice. */
    default void recovering(long readBytes, long allBytes) {}

    /** The log was written. */
    default void written(int bytes, long nanos) {}

    /** The log was synced. */
    default void synced(long nanos) {}

    /** A snapshot of a bucket was written. */
    default void snapshotWritten(long bytes, long nanos) {}

    /** The disk has become full, so that new messages are refused, or has space again. */
    default void full(boolean now) {}

    /** A write, a sync or a snapshot failed. */
    default void failed(String what) {}

    /** A {@link SyncFailureRecovery} has begun or ended. The node acknowledges nothing meanwhile. */
    default void renewing(boolean now) {}

    /** The disk has failed for good. The listener must end the process, with this line for the operator. */
    default void unusable(String why) {}
}
