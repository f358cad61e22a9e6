package io.covey.local;

/**
 * What a node holds and what it could hold, as it reports it to other nodes.
 *
 * @param bytes the size of its replicas on disk, or in memory if queues cannot spill
 * @param bytesMax the lowest limit for {@code bytes}
 * @param limit the name of that limit, for messages
 * @param missingMessages the messages that it has yet to copy
 */
public record NodeCapacity(long bytes, long bytesMax, String limit, long missingMessages, Copy copy) {
    /** The name of the limit of a node whose queues cannot spill. */
    static final String MEMORY_LIMIT = "mqtt.memory-limit";

    public boolean hasQueuesOnDisk() {
        return bytes > 0 && !limit.equals(MEMORY_LIMIT);
    }

    /** The state of the copy. The ordinals are serialized, so do not reorder the constants. */
    public enum Copy {
        COMPLETE,
        RUNNING,
        /** Waits for a restarting node. */
        DELAYED,
        /** No reachable node has the messages, or the disk is failing. */
        STALLED,
        OUT_OF_SPACE
    }
}
