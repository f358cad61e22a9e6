package io.covey.storage;

/**
 * The durability level, which determines the failures that an acknowledged message survives. See docs/concepts/guarantees.md.
 */
public enum Durability {
    /** Nothing is written to disk. A message survives as long as one of its replicas is running. */
    MEMORY,
    /**
     * Every replica writes the message before the acknowledgement, and syncs it within 100 ms. The message survives
     * when all processes are killed. The state of QoS 2 flows is synced at once.
     */
    OS,
    /**
     * Every replica syncs the message before the acknowledgement. The message survives when all machines lose power.
     */
    FSYNC
}
