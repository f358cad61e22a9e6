package io.covey.broker.shared;

import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.broker.delivery.QueueConsumer;
import io.covey.broker.delivery.Receiver;
import io.covey.routing.Subscriber;
import io.covey.broker.registry.SessionHandle;
import io.covey.connection.delivery.LeasedDeliveries;
import org.jspecify.annotations.Nullable;

/** A connection as a member of Shared Subscriptions. */
public interface GroupMember extends Receiver {
    QueueConsumer queue();

    int receiveMaximum();


    /** Returns the sender of leased messages, or null unless the connection is open. */
    default @Nullable LeasedDeliveries leased() {
        OutboundDeliveries deliveries = deliveries();
        return deliveries == null ? null : deliveries.leased();
    }



    /** Records that a group has messages for the client that have not arrived, to detect a stuck session. */
    void groupBehind();
}
