package io.covey.broker;

import io.covey.connection.SubscriptionChange;
import io.covey.protocol.ReasonCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Changes sessions for an operator: their subscriptions, and which of them has a queue's messages. Owned by the shard's loop. */
final class OperatorChanges {
    private final Shard shard;

    OperatorChanges(Shard shard) {
        this.shard = shard;
    }

    /** Changes a subscription of a client that is connected to this shard. Answers null at once if it is not, and never if it leaves meanwhile. */
    void subscription(String clientId, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        ShardConnection connection = shard.mayServe() ? shard.registry.current(clientId) : null;
        if (connection == null || !connection.isOpen()) {
            done.accept(null);
        } else {
            connection.change(change, reason -> done.accept(reason));
        }
    }

    /**
     * Changes a subscription of a session without a connection.
     *
     * @param epoch of the session's last connection
     * @param done gets null if the client has come back meanwhile, or the bucket is silent
     */
    void awaySubscription(String clientId, long epoch, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        new OfflineSubscriptionChange(shard, clientId, epoch, change, done).begin();
    }

    /** Moves the messages that wait in a session's queue to another session. */
    void moveQueue(String from, String to, Consumer<QueueMove.Outcome> done) {
        new QueueMove(shard, from, to, done).begin();
    }
}
