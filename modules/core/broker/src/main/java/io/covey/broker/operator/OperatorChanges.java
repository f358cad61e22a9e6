package io.covey.broker.operator;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.lane.Lanes;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.control.EventLoop;
import io.covey.protocol.ReasonCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Changes subscriptions and moves queues at an operator's request. Confined to the shard's event loop. */
public final class OperatorChanges {
    private final EventLoop loop;
    private final ShardStatus status;
    private final ShardLimits limits;
    private final Lanes lanes;
    private final RetainedReads retainedReads;
    private final HintRouter hints;
    private final ClientSearch clients;

    public OperatorChanges(
            EventLoop loop,
            ShardStatus status,
            ShardLimits limits,
            Lanes lanes,
            RetainedReads retainedReads,
            HintRouter hints,
            ClientSearch clients) {
        this.loop = loop;
        this.status = status;
        this.limits = limits;
        this.lanes = lanes;
        this.retainedReads = retainedReads;
        this.hints = hints;
        this.clients = clients;
    }

    /**
     * Changes a subscription of an offline session.
     *
     * @param epoch the epoch of the session's last connection
     * @param done receives null if the client has reconnected meanwhile, or the bucket times out
     */
    public void offlineSubscription(
            String clientId, long epoch, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        new OfflineSubscriptionChange(loop, status, limits, lanes, retainedReads, clientId, epoch, change, done)
                .begin();
    }

    /** Moves at most {@code max} of one session's queued messages to another session. */
    public void moveQueue(String from, String to, int max, Consumer<QueueMove.Outcome> done) {
        new QueueMove(clients, limits, hints, from, to, max, done).begin();
    }
}
