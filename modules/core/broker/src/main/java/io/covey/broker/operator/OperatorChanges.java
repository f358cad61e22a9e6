package io.covey.broker.operator;

import io.covey.broker.delivery.MoveDelivery;
import io.covey.broker.lane.Lanes;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.tenant.ShardTenants;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.control.EventLoop;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prepares sessions, changes subscriptions and moves queues at an operator's request. Confined to the shard's event loop. */
public final class OperatorChanges {
    private final EventLoop loop;
    private final ShardClock clock;
    private final ShardStatus status;
    private final ShardLimits limits;
    private final Lanes lanes;
    private final RetainedReads retainedReads;
    private final MoveDelivery moves;
    private final ClientSearch clients;
    private final ShardTenants tenants;

    public OperatorChanges(
            EventLoop loop,
            ShardClock clock,
            ShardStatus status,
            ShardLimits limits,
            Lanes lanes,
            RetainedReads retainedReads,
            MoveDelivery moves,
            ClientSearch clients,
            ShardTenants tenants) {
        this.loop = loop;
        this.clock = clock;
        this.status = status;
        this.limits = limits;
        this.lanes = lanes;
        this.retainedReads = retainedReads;
        this.moves = moves;
        this.clients = clients;
        this.tenants = tenants;
    }

    /**
     * Changes a subscription of an offline session.
     *
     * @param epoch the epoch of the session's last connection
     * @param done receives null if the client has reconnected before the change was stored, or the bucket times out
     */
    public void offlineSubscription(
            String clientId, long epoch, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        new OfflineSubscriptionChange(loop, clock, status, limits, lanes, retainedReads, clientId, epoch, change, done)
                .begin();
    }

    /** Creates sessions in advance, or with {@code dryRun} only checks them. Reports one outcome for each, in order. */
    public void prepareSessions(
            List<PreparedSession> sessions, boolean dryRun, Consumer<List<PreparationOutcome>> done) {
        new SessionPreparation(loop, status, limits, lanes, tenants, sessions, dryRun, done).begin();
    }

    /** Moves at most {@code max} of one session's queued messages to another session. */
    public void moveQueue(String from, String to, int max, Consumer<QueueMove.Outcome> done) {
        move(new MaintenanceCommand.StartMove(from, to, max, false), done);
    }

    /** Runs a {@link QueueMove}.  */
    void move(MaintenanceCommand.StartMove request, Consumer<QueueMove.Outcome> done) {
        new QueueMove(loop, clients, moves, request, done).begin();
    }

    /** Moves an offline session into a tenant, and reports why that failed, or the empty string. */
    public void adopt(String clientId, Namespace tenant, Consumer<String> done) {
        new SessionAdoption(this, clients, lanes, clientId, tenant, done).begin();
    }
}
