package io.covey.bucket;

import io.covey.protocol.Message;

/**
 * Hears what becomes of messages in the queues of a bucket, at the bucket's owner. Buckets have one only while an operator follows messages. Partitions'
 * threads call it, so it must not block.
 */
public interface QueueObserver {
    /** Why a queue has dropped a message. */
    enum Loss {
        /** The queue was at its limit: it dropped this message, or an older one for a new one. */
        QUEUE_FULL,
        /** The message expired before it was handed out. */
        EXPIRED,
        /** The client was away, and the memory was needed for newer messages; or the limits were lowered. */
        ROOM_NEEDED
    }

    /**
     * A message has joined the queue of a session.
     *
     * @param handed whether the session's connection gets it at once. Otherwise it waits
     */
    void queued(String clientId, Message message, boolean handed);

    /** A message has come to the bucket of a Shared Subscription, which gives it to one member. */
    void shared(String filter, Message message);

    /**
     * A queue has dropped a message.
     *
     * @param receiver the client id of the session, or the filter of the Shared Subscription
     */
    void dropped(String receiver, Message message, Loss loss);
}
