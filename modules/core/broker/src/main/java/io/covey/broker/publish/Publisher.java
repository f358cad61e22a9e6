package io.covey.broker.publish;

import io.covey.broker.runtime.BackPressureSource;
import io.covey.protocol.Message;
import io.covey.protocol.ReasonCode;

/** A connection as the source of publishes. */
public interface Publisher {
    /** Returns whether the client is notified of a rejected publish. If not, it keeps the message and resends it. */
    boolean reportsRejections();

    /** Counts a large message of this client in the node's memory for publishes in flight, or stops counting it. */
    void countInFlight(Message message, boolean inFlight);

    /** Adjusts the memory that is charged for the topics of resent updates. Closing the connection releases it. */
    void countResentTopics(int addedBytes);

    /** Sets the Reason String of a rejected publish, before {@link #published}. */
    void explainRejection(long token, String detail);

    /** Acknowledges a completed publish. */
    void published(long token, ReasonCode reason);

    /** Completes a PUBREL after the bucket has released the Packet Identifier, or did not find it. */
    void released(int packetId, boolean found);

    /** Reports a publish that matched no subscription and no sink. */
    void unrouted(Message message);

    /** Stops reading from the client, because a lane or channel is overloaded. */
    void pause(BackPressureSource congestion);

    /** Returns whether a message that cannot be retained is still delivered, since a rejection would disconnect the client. */
    boolean continuesWithoutRetaining();
}
