package io.covey.bucket.memory;

import io.covey.bucket.model.DropReason;
import io.covey.protocol.Message;

/**
 * Receives queue events on a bucket's owner, for message tracing. It is installed only while a trace is active. Called
 * on partition threads, so it must not block.
 */
public interface QueueObserver {
    /**
     * Reports that a message was added to a session's queue.
     *
     * @param dispatched true if it was dispatched to the connection immediately, false if it is waiting
     */
    void queued(String clientId, Message message, boolean dispatched);

    /** Reports that a message was added to the queue of a Shared Subscription group. */
    void shared(String filter, Message message);

    /**
     * Reports that a queue dropped a message, or that a rejected update has deleted its topic's retained message.
     *
     * @param receiver the client id of the session, the filter of the Shared Subscription, or {@code $retained}
     */
    void droppedFromQueue(String receiver, Message message, DropReason reason);

    /** Reports that an operator has deleted this many of a session's messages, which may be on disk. */
    void deleted(String clientId, long count);
}
