package io.covey.broker.session;

import io.covey.broker.link.LiveConnection;
import io.covey.broker.operator.ManagedClient;
import io.covey.connection.ConnectionSnapshot;
import io.covey.connection.spi.Permissions;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.protocol.ReasonCode;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An operator's view of a connection. Created for each request, so that it costs an idle connection no memory. */
record ManagedConnection(
        ShardConnection session, NetworkInput input, WireOutput output, ClientEffects effects, ClientReceiver receiver)
        implements ManagedClient {
    @Override
    public MessageCounts messageCounts() {
        return new MessageCounts(input.publishesReceived(), output.publishesSent());
    }

    @Override
    public @Nullable LiveConnection live() {
        ConnectionSnapshot view = session.protocol().view();
        if (view == null || !session.isOpen()) {
            return null;
        }
        return new LiveConnection(
                view,
                output.listener(),
                output.remoteAddress(),
                session.persistent()
                        ? List.of()
                        : receiver.subscriptions.list().stream()
                                .map(each -> each.withScope(null))
                                .toList(),
                effects.drops(),
                receiver.progress.sentAtMillis(),
                receiver.progress.stuck());
    }

    @Override
    public @Nullable Permissions permissions() {
        return session.isOpen() ? session.protocol().permissions() : null;
    }

    @Override
    public void change(SubscriptionChange change, Consumer<ReasonCode> done) {
        session.protocol().change(change, done);
        session.settle();
    }

    @Override
    public void closeIfRevoked() {
        if (!session.opening().closeIfRevoked()) {
            session.permissionsChanged();
        }
    }

    @Override
    public boolean isMovable() {
        // A group ends with its last member, and other nodes close their members concurrently.
        return session.isOpen() && !output.isInProcess() && (session.persistent() || !receiver.memberships.hasGroups());
    }
}
