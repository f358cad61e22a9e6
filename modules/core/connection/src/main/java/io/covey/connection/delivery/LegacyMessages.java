package io.covey.connection.delivery;

import io.covey.bucket.model.QueueEntry;
import io.covey.connection.spi.SharedDeliveryCallback;
import org.jspecify.annotations.Nullable;

/**
 * The messages that groups of format version 8 have put into a transient session's queue. They are never dropped, since
 * other members could receive them.
 */
public interface LegacyMessages {
    LegacyMessages NONE = new LegacyMessages() {};

    default boolean isEmpty() {
        return true;
    }

    default boolean contains(QueueEntry entry) {
        return false;
    }

    /** Returns the receipt of an entry that has left the queue, or null if the entry is not from such a group. */
    default @Nullable SharedDeliveryCallback take(QueueEntry entry) {
        return null;
    }

    /** Records that the client has completed a message. */
    default void acknowledged() {}
}
