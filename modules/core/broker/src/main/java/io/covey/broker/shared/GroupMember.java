package io.covey.broker.shared;

import io.covey.broker.delivery.QueueConsumer;
import io.covey.broker.delivery.Receiver;
import io.covey.connection.delivery.LentDeliveries;
import io.covey.connection.delivery.OutboundDeliveries;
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
}
