package io.covey.storage.format;

/** Whether a cluster member has confirmed writes that its device may not have. */
public enum UnsyncedWrites {
    /** The node ran with {@code storage.durability=fsync}, or has synced everything since. */
    NONE,
    /** The node runs, or was killed, with {@code storage.durability=os}. The page cache has every write. */
    CACHED,
    /**
     * The page cache was lost, through a reboot or a failed fsync. Other replicas may have acknowledged messages that
     * this directory lacks. The state outlasts restarts, until the cluster has all its replicas again.
     */
    LOST
}
