package io.covey.broker.takeover;

import io.covey.broker.link.ShardMessage;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.runtime.RepeatingTimer;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.will.WillPublisher;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.control.MembershipView;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Connections whose session is open in its bucket while an earlier connection of the client id may still exist, on this
 * or another shard. They wait until that connection has closed [MQTT-3.1.4-3]. Bounded by the connections. Confined to
 * the shard's event loop.
 *
 * <p>The takeover request is resent until the other shard responds or its node leaves. That shard responds when the
 * connection has closed and its publishes are in the buckets, so none of them follows a publish of the later connection
 * [message ordering].
 */
final class Takeovers { // [MQTT311-3.1.4-2]
    /**
     * A node that is neither a member nor departed may be newer than this node's view. It counts as departed after this
     * many attempts.
     */
    private static final int UNKNOWN_ATTEMPTS_MAX = 10;

    private final ShardAddress self;
    private final ShardStatus status;
    private final NodeLink link;
    private final NodeState state;
    private final ConnectionRegistry<?> registry;
    private final WillPublisher wills;
    private final Consumer<String> rechecked;
    private final Map<String, List<Takeover>> pending = new LinkedHashMap<>();
    private final RepeatingTimer resending;

    /** A waiting connection. */
    private static final class Takeover {
        private final Contender connection;
        private final Result.SessionOpened opened;
        /** The earlier connections on other shards whose close is not confirmed yet. */
        private final List<Result.SupersededConnection> remote;

        private int attempts;

        private Takeover(Contender connection, Result.SessionOpened opened, List<Result.SupersededConnection> remote) {
            this.connection = connection;
            this.opened = opened;
            this.remote = remote;
        }
    }

    /** @param rechecked receives a client id whose connections may have stopped waiting */
    Takeovers(
            ShardAddress self,
            EventLoop loop,
            ShardStatus status,
            NodeLink link,
            NodeState state,
            ConnectionRegistry<?> registry,
            WillPublisher wills,
            Consumer<String> rechecked) {
        this.self = self;
        this.status = status;
        this.link = link;
        this.state = state;
        this.registry = registry;
        this.wills = wills;
        this.rechecked = rechecked;
        this.resending = new RepeatingTimer(loop, status, () -> !pending.isEmpty(), this::resend);
    }

    /** Lets the connection proceed once it is the only one with its client id. */
    void begin(Contender connection, Result.SessionOpened opened) {
        String clientId = connection.clientId();
        List<Result.SupersededConnection> remote = new ArrayList<>(opened.predecessors());
        remote.removeIf(predecessor -> predecessor.shard().equals(self));
        List<Takeover> ofClient = pending.get(clientId);
        if (remote.isEmpty() && ofClient == null && !registry.isDraining(clientId, opened.epoch())) {
            proceed(connection, opened);
            return;
        }
        connection.awaitPredecessor();
        Takeover takeover = new Takeover(connection, opened, remote);
        if (ofClient == null) {
            ofClient = new ArrayList<>(1);
            pending.put(clientId, ofClient);
        }
        ofClient.add(takeover);
        kick(takeover);
        recheck(clientId);
        resending.schedule();
    }

    private void proceed(Contender connection, Result.SessionOpened opened) {
        wills.release(connection.clientId());
        connection.proceed(opened);
        if (!opened.predecessors().isEmpty()) {
            Command settle = new Command.CompleteTakeover(connection.clientId(), opened.epoch());
            connection.lane().submit(settle, false, result -> {});
        }
    }

    private void kick(Takeover takeover) {
        if (takeover.remote.isEmpty()) {
            return;
        }
        takeover.attempts++;
        takeover.remote.removeIf(each -> isGone(state, each.shard().node(), takeover.attempts));
        String clientId = takeover.connection.clientId();
        for (Result.SupersededConnection each : takeover.remote) {
            link.send(each.shard(), new ShardMessage.TakeoverRequest(self, clientId, each.epoch()));
        }
    }

    /**
     * Returns whether a node has left the cluster and will never respond. Until its lease ends, it may deliver publishes
     * of the client's earlier connection, which the new one must not overtake [message ordering].
     */
    static boolean isGone(NodeState state, long node, int attempts) {
        MembershipView members = state.members();
        if (members.nodes().contains(node) || state.mayStillServe(node)) {
            return false;
        }
        return members.departed().contains(node) || attempts > UNKNOWN_ATTEMPTS_MAX;
    }

    /** Handles another shard's confirmation that its connection has closed. */
    void kicked(ShardMessage.TakeoverResponse kicked) {
        List<Takeover> ofClient = pending.get(kicked.clientId());
        if (ofClient == null) {
            return;
        }
        for (Takeover takeover : ofClient) {
            takeover.remote.removeIf(predecessor -> predecessor.epoch() == kicked.epoch());
        }
        recheck(kicked.clientId());
    }

    /** Lets those connections of a client id proceed whose predecessors have all closed. */
    void recheck(String clientId) {
        proceedInOrder(clientId);
        if (!hasEarlierConnection(clientId)) {
            wills.release(clientId);
        }
        rechecked.accept(clientId);
    }

    private void proceedInOrder(String clientId) {
        List<Takeover> ofClient = pending.get(clientId);
        while (ofClient != null) {
            Takeover oldest = ofClient.get(0);
            if (!oldest.remote.isEmpty() || registry.isDraining(clientId, oldest.opened.epoch())) {
                return;
            }
            ofClient.remove(0);
            if (ofClient.isEmpty()) {
                pending.remove(clientId);
            }
            proceed(oldest.connection, oldest.opened);
            ofClient = pending.get(clientId);
        }
    }

    /** Returns whether an earlier connection of this client id, on any shard, may still have publishes in flight. */
    boolean hasEarlierConnection(String clientId) {
        return pending.containsKey(clientId) || registry.isDraining(clientId, Long.MAX_VALUE);
    }

    /**
     * Returns whether a connection of this client id, with this or a lower epoch, is still waiting for its own
     * predecessors.
     */
    boolean isPending(String clientId, long epoch) {
        List<Takeover> ofClient = pending.get(clientId);
        return ofClient != null && ofClient.get(0).opened.epoch() <= epoch;
    }

    /** Resends the pending requests. A node that has left counts as having responded. */
    void resend() {
        for (String clientId : List.copyOf(pending.keySet())) {
            List<Takeover> ofClient = pending.get(clientId);
            // [lease required to serve] After a freeze, this timer can be the first task that runs.
            if (ofClient != null && status.mayServe()) {
                ofClient.forEach(this::kick);
                recheck(clientId);
            }
        }
    }
}
