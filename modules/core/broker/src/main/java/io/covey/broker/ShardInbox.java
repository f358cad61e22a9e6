package io.covey.broker;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.delivery.SlowConsumerThrottle;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.operator.SessionLookup;
import io.covey.broker.publish.IncomingPublishes;
import io.covey.broker.rpc.ScatterGather;
import io.covey.broker.rpc.StatisticsExchange;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.shared.GroupConsumers;
import io.covey.broker.takeover.SessionOwnership;
import io.covey.broker.tenant.TenantMonitor;

/** Dispatches the messages from other shards. Confined to the shard's event loop. */
final class ShardInbox {

    private final ShardStatus status;
    private final HintRouter hints;
    private final GroupConsumers consumers;
    private final IncomingPublishes incoming;
    private final Channels channels;
    private final SlowConsumerThrottle throttle;
    private final SessionOwnership<?> ownership;
    private final SessionLookup sessionLookup;
    private final ScatterGather scatterGather;
    private final StatisticsExchange statistics;
    private final TenantMonitor tenants;

    ShardInbox(
            ShardStatus status,
            HintRouter hints,
            GroupConsumers consumers,
            IncomingPublishes incoming,
            Channels channels,
            SlowConsumerThrottle throttle,
            SessionOwnership<?> ownership,
            SessionLookup sessionLookup,
            ScatterGather scatterGather,
            StatisticsExchange statistics,
            TenantMonitor tenants) {
        this.status = status;
        this.hints = hints;
        this.consumers = consumers;
        this.incoming = incoming;
        this.channels = channels;
        this.throttle = throttle;
        this.ownership = ownership;
        this.sessionLookup = sessionLookup;
        this.scatterGather = scatterGather;
        this.statistics = statistics;
        this.tenants = tenants;
    }

    /** Handles a message from another shard. */
    void message(ShardMessage message) {
        if (!status.mayServe()) {
            return;
        }
        if (message instanceof ShardMessage.Hints arrived) {
            hints.hinted(arrived);
        } else if (message instanceof ShardMessage.Loans loans) {
            consumers.granted(loans.grants());
        } else if (message instanceof ShardMessage.QueueLoaded loaded) {
            hints.queueLoaded(loaded);
        } else if (message instanceof ShardMessage.Recalled recalled) {
            hints.recalled(recalled);
        } else if (message instanceof ShardMessage.Publishes publishes) {
            incoming.arrived(publishes);
        } else if (message instanceof ShardMessage.PublishesReceived received) {
            channels.received(received);
        } else if (message instanceof ShardMessage.FullQueues full) {
            throttle.announced(full);
        } else if (message instanceof ShardMessage.TakeoverRequest request) {
            ownership.requested(request);
        } else if (message instanceof ShardMessage.TakeoverResponse response) {
            ownership.responded(response);
        } else if (message instanceof ShardMessage.ConnectionQuery query) {
            sessionLookup.answer(query);
        } else if (message instanceof ShardMessage.ConnectionReply answer) {
            sessionLookup.answered(answer);
        } else if (message instanceof ShardMessage.RpcRequest question) {
            scatterGather.answer(question);
        } else if (message instanceof ShardMessage.RpcResponse reply) {
            scatterGather.answered(reply);
        } else if (message instanceof ShardMessage.NodeStatistics report) {
            statistics.received(report);
        } else if (message instanceof ShardMessage.TenantLoads loads) {
            tenants.received(loads);
        } else {
            throw new IllegalArgumentException("unexpected message for a shard: " + message);
        }
    }
}
