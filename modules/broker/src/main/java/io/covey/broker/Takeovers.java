package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.Result;
import io.covey.control.MembershipView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Connections whose session is open in its bucket while an earlier connection of the client id may still exist, here or at another shard. They wait
 * until that connection is gone [MQTT-3.1.4-3]. Bounded by the connections. Owned by the shard's loop.
 *
 * <p>The other shard is asked to close the earlier connection, again and again until it answers or its node is no member any more. It answers when
 * the connection has closed and its publishes are in the buckets, so none of them comes after a publish of the later connection [order is kept].
 */
final class Takeovers { // [MQTT311-3.1.4-2]
    /** A node that is neither a member nor departed may be too new for this node's view: it is asked this often before it counts as gone. */
    private static final int UNKNOWN_ATTEMPTS_MAX = 10;

    private final Shard shard;
    private final Map<String, List<Takeover>> pending = new LinkedHashMap<>();
    private final RepeatingTimer resending;

    /** A connection that waits. */
    private static final class Takeover {
        private final ShardConnection connection;
        private final Result.Opened opened;
        /** Connections at other shards that are to be closed and have not answered. */
        private final List<Result.Predecessor> remote;

        private int attempts;

        private Takeover(ShardConnection connection, Result.Opened opened, List<Result.Predecessor> remote) {
            this.connection = connection;
            this.opened = opened;
            this.remote = remote;
        }
    }

    Takeovers(Shard shard) {
        this.shard = shard;
        this.resending = new RepeatingTimer(shard, () -> !pending.isEmpty(), this::resend);
    }

    /** Lets the connection go on once it is the only one of its client id. */
    void begin(ShardConnection connection, Result.Opened opened) {
        String clientId = connection.clientId();
        shard.wills.sessionOpened(clientId);
        ShardConnection current = shard.registry.current(clientId);
        if (current != null) {
            current.superseded();
        }
        shard.registry.register(connection);
        List<Result.Predecessor> remote = new ArrayList<>(opened.predecessors());
        remote.removeIf(predecessor -> predecessor.shard().equals(shard.lanes.self));
        List<Takeover> ofClient = pending.get(clientId);
        if (remote.isEmpty() && ofClient == null && !shard.registry.isDraining(clientId, opened.epoch())) {
            proceed(connection, opened);
            return;
        }
        connection.opening().beginWaiting();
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

    private void proceed(ShardConnection connection, Result.Opened opened) {
        shard.wills.release(connection.clientId());
        connection.proceed(opened);
        if (!opened.predecessors().isEmpty()) {
            Command settle = new Command.Settle(connection.clientId(), opened.epoch());
            connection.lane().submit(settle, false, result -> {});
        }
    }

    private void kick(Takeover takeover) {
        if (takeover.remote.isEmpty()) {
            return;
        }
        takeover.attempts++;
        takeover.remote.removeIf(each -> isGone(shard, each.shard().node(), takeover.attempts));
        String clientId = takeover.connection.clientId();
        for (Result.Predecessor each : takeover.remote) {
            shard.link.send(each.shard(), new ShardMessage.Kick(shard.lanes.self, clientId, each.epoch()));
        }
    }

    /** Whether this node will never answer, because it has left the cluster. */
    static boolean isGone(Shard shard, long node, int attempts) {
        MembershipView members = shard.lanes.state.members();
        if (members.nodes().contains(node)) {
            return false;
        }
        return members.departed().contains(node) || attempts > UNKNOWN_ATTEMPTS_MAX;
    }

    /** Another shard has answered that its connection is gone. */
    void kicked(ShardMessage.Kicked kicked) {
        List<Takeover> ofClient = pending.get(kicked.clientId());
        if (ofClient == null) {
            return;
        }
        for (Takeover takeover : ofClient) {
            takeover.remote.removeIf(predecessor -> predecessor.epoch() == kicked.epoch());
        }
        recheck(kicked.clientId());
    }

    /** Lets connections of this client id go on whose earlier connections are gone by now. */
    void recheck(String clientId) {
        proceedInOrder(clientId);
        if (!isPending(clientId) && !shard.registry.isDraining(clientId, Long.MAX_VALUE)) {
            shard.wills.release(clientId);
        }
        shard.takeoverRequests.reconsider(clientId);
    }

    private void proceedInOrder(String clientId) {
        List<Takeover> ofClient = pending.get(clientId);
        while (ofClient != null) {
            Takeover oldest = ofClient.get(0);
            if (!oldest.remote.isEmpty() || shard.registry.isDraining(clientId, oldest.opened.epoch())) {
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

    /** Whether a connection of this client id waits until earlier ones are gone. */
    boolean isPending(String clientId) {
        return pending.containsKey(clientId);
    }

    /** Whether a connection of this client id and epoch, or of an earlier one, may still be alive somewhere behind this shard. */
    boolean isPending(String clientId, long epoch) {
        List<Takeover> ofClient = pending.get(clientId);
        return ofClient != null && ofClient.get(0).opened.epoch() <= epoch;
    }

    /** Asks the other shards again; those whose node has left need not answer. */
    void resend() {
        for (String clientId : List.copyOf(pending.keySet())) {
            List<Takeover> ofClient = pending.get(clientId);
            if (ofClient != null) {
                ofClient.forEach(this::kick);
                recheck(clientId);
            }
        }
    }
}
