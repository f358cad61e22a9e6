package io.covey.broker.delivery;

import io.covey.broker.registry.SessionHandle;
import io.covey.bucket.model.DeliveryWait;
import io.covey.protocol.Delivery;
import java.util.List;

/** A connection as the consumer of its session's queue. */
public interface QueueConsumer {
    /** A session that may have a queue. */
    interface Session extends SessionHandle {
        QueueConsumer consumer();
    }

    /**
     * Returns the next sequence number that a persistent session expects, or {@link Long#MAX_VALUE} for a transient
     * one.
     */
    long nextSequence();

    /** Handles a hint: a message that the bucket handed out to this connection, forwarded by the publisher's shard. */
    void hinted(long sequence, Delivery delivery);

    /** Records a hint that arrived before the connection was open, so that the message is fetched later. */
    void hintMissed();

    /** Fetches the messages that the bucket has dispatched after loading them from disk. */
    void fetchLoaded();

    /** Fetches the messages that the bucket has dispatched but that have not arrived. */
    void fetchMissing();

    /** Skips these recalled messages, as far as they have not been sent. */
    void skip(List<Long> sequences);

    /** Records why a stored message is not dispatched to the connection. */
    default void waitsFor(DeliveryWait wait) {}
}
