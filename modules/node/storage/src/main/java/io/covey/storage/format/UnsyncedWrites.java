package io.covey.storage.format;

/** Whether a node has confirmed writes that its device may not have. */
public enum UnsyncedWrites {
    /** All members ran with {@code storage.durability=fsync}, or the node has synced everything since. */
    NONE,
    /** The node runs, or was killed, while a member has {@code storage.durability=os}. The page cache has every write. */
    CACHED,
    /**
     * The page cache was lost, through a reboot or a failed fsync. Other replicas may have acknowledged messages that
     * this directory lacks. The state outlasts restarts, until the cluster has all its replicas again.
     */
    LOST
}
