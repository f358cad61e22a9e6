package io.covey.bucket.queue;

import java.util.OptionalLong;

/** Applies the running recalls of a bucket to the sessions that they have not visited yet. */
public interface RecallGate {
    /**
     * Returns whether a recall removes the next entry of a session, and counts it if so. The caller must then drop it.
     *
     * @param recalledBy the recall whose rule in a broadcast log removes the entry anyway. No other one counts it
     */
    boolean takes(String clientId, QueuedMessage entry, OptionalLong recalledBy);
}
