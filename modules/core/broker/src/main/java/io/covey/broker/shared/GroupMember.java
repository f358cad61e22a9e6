package io.covey.broker.shared;

import io.covey.broker.delivery.QueueConsumer;
import io.covey.broker.delivery.Receiver;
import io.covey.bucket.model.GroupClaim;
import io.covey.connection.delivery.LentDeliveries;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.protocol.Message;
import io.covey.routing.Subscription;
import org.jspecify.annotations.Nullable;

/** A connection as a member of Shared Subscriptions. */
public interface GroupMember extends Receiver {
    QueueConsumer queue();

    int receiveMaximum();

    /** Returns the sender of lent messages, or null unless the connection is open. */
    default @Nullable LentDeliveries lent() {
        OutboundDeliveries deliveries = deliveries();
        return deliveries == null ? null : deliveries.lent();
    }

    /** Records that a group has messages for the client that have not arrived, to detect a stuck session. */
    void groupBehind();

    /** Reports that the client has left a message of this group unacknowledged, and acknowledged later ones. */
    void skipped(String filter, String topic);

    /** Reports a message that is lost, because the client has rejected it and its group keeps no dead letters. */
    void rejected(String filter, Message message);

    /** Closes the connection, because a message that the client does not acknowledge blocks the session's own. */
    void closeForPacketId();

    /** Closes the connection, because the client has exceeded the acknowledgement timeout of this group. */
    void closeForAckTimeout(String filter, String topic);

    /** Returns the client's claim to a group. */
    GroupClaim claim(Subscription subscription);

    /** Reports that a group belongs to another user. */
    void reportForeignGroup(String filter);

    /** Removes a stored subscription to a group that has never admitted the session. */
    void withdraw(String filter);
}
