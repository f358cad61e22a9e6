package io.covey.broker.shared;

import io.covey.broker.registry.SessionHandle;
import io.covey.connection.delivery.LeasedDeliveries;
import org.jspecify.annotations.Nullable;

/** A connection as a member of Shared Subscriptions. */
public interface GroupMember extends SessionHandle {
    int receiveMaximum();

    long clientPacketBytesMax();

    /** Returns the sender of leased messages, or null unless the connection is open. */
    @Nullable
    LeasedDeliveries leased();

    /** Returns the first sequence of a persistent session's queue that has not arrived. */
    long nextSequence();

    /** Fetches the messages that the session's bucket has dispatched and the connection lacks. */
    void fetchLoaded();

    /** Records that a group has messages for the client that have not arrived, to detect a stuck session. */
    void groupBehind();
}
