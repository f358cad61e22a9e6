package io.covey.broker.operator;

import io.covey.broker.delivery.Receiver;
import io.covey.broker.link.LiveConnection;
import io.covey.broker.registry.SessionHandle;
import io.covey.connection.spi.Permissions;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.protocol.ReasonCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection as an operator sees and changes it. */
public interface ManagedClient {
    /** A session that an operator can manage. */
    interface Session extends SessionHandle {
        ManagedClient managed();

        /** Returns the key of the connection's subscriptions. */
        Receiver receiver();

        /** Closes the connection before an operator deletes its session. A transient session ends with it. */
        void closeForDeletion();
    }

    /** The numbers of PUBLISH packets that the broker has received and sent on one connection. */
    record MessageCounts(long received, long sent) {}

    /** Returns the message counts of this connection. */
    MessageCounts messageCounts();

    /** Returns a snapshot for the management API, or null while the session is not open. */
    @Nullable
    LiveConnection live();

    /** Returns the client's permissions, or null while its session is not open. */
    @Nullable
    Permissions permissions();

    /** Changes a subscription at an operator's request. The callback does not run if the connection closes first. */
    void change(SubscriptionChange change, Consumer<ReasonCode> done);

    /** Closes the connection with 0x87 if its credential or certificate has been revoked. */
    void closeIfRevoked();

    /** Returns whether the client can reconnect to another node, and closing it deletes no group's backlog. */
    boolean isMovable();
}
