package io.covey.broker;

import io.covey.connection.SubscriptionChange;
import io.covey.protocol.ReasonCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Changes subscriptions and moves queues at an operator's request. Confined to the shard's event loop. */
final class OperatorChanges {
    private final Shard shard;

    OperatorChanges(Shard shard) {
        this.shard = shard;
    }

    /**
     * Changes a subscription of a client on this shard. Reports null immediately if the client is not connected here,
     * and nothing if it disconnects meanwhile.
     */
    void subscription(String clientId, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        ShardConnection connection = shard.mayServe() ? shard.registry.current(clientId) : null;
        if (connection == null || !connection.isOpen()) {
            done.accept(null);
        } else {
            connection.change(change, reason -> done.accept(reason));
        }
    }

    /**
     * Changes a subscription of an offline session.
     *
     * @param epoch the epoch of the session's last connection
     * @param done receives null if the client has reconnected meanwhile, or the bucket times out
     */
    void offlineSubscription(
            String clientId, long epoch, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        new OfflineSubscriptionChange(shard, clientId, epoch, change, done).begin();
    }

    /** Moves one session's queued messages to another session. */
    void moveQueue(String from, String to, Consumer<QueueMove.Outcome> done) {
        new QueueMove(shard, from, to, done).begin();
    }
}
