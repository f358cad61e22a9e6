package io.covey.bucket.model;

/**
 * The policy for a message that arrives at a full session queue. The ordinals are serialized, so do not reorder the
 * constants.
 */
public enum QueueOverflow {
    /** Drops and counts the new message for this session. */
    DROP_NEWEST,
    /**
     * Drops and counts the oldest waiting messages until the new one fits. Dispatched messages stay, since the client
     * may have received them. If they alone fill the queue, the new message is dropped.
     */
    DROP_OLDEST,
    /** Rejects the publish for all sessions of the bucket, so that the publisher gets an error. */
    REFUSE;

    private static final QueueOverflow[] ALL = values();

    public static QueueOverflow of(int ordinal) {
        return ALL[ordinal];
    }
}
