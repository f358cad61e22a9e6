package io.covey.broker.takeover;

import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.RepeatingTimer;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.routing.ShardAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * CONNECTs that wait for another shard to close an earlier connection of their client id. The session is opened only
 * after the bucket knows of that close, so that everything the earlier connection had to report is applied first:
 * acknowledgements, and the will and expiry changes of its DISCONNECT. Only the latest CONNECT of a client id waits.
 * Confined to the shard's event loop.
 *
 * <p>A CONNECT waits only once. It then forces the takeover, unless the other connection is newer. Two CONNECTs
 * therefore never wait for each other.
 */
final class PendingTakeovers {
    private final ShardAddress self;
    private final NodeLink link;
    private final NodeState state;
    private final Map<String, PendingTakeover> waiting = new LinkedHashMap<>();
    private final RepeatingTimer resending;

    /** A waiting connection. */
    private static final class PendingTakeover {
        private final Contender connection;
        private final Result.ConnectedElsewhere occupied;
        private int attempts;

        private PendingTakeover(Contender connection, Result.ConnectedElsewhere occupied) {
            this.connection = connection;
            this.occupied = occupied;
        }
    }

    PendingTakeovers(ShardAddress self, EventLoop loop, ShardStatus status, NodeLink link, NodeState state) {
        this.self = self;
        this.link = link;
        this.state = state;
        this.resending = new RepeatingTimer(loop, status, () -> !waiting.isEmpty(), this::resend);
    }

    /** Requests that the other shard close its connection, and makes this one wait for that. */
    void await(Contender connection, Result.ConnectedElsewhere occupied) {
        PendingTakeover before = waiting.remove(connection.clientId());
        PendingTakeover now = new PendingTakeover(connection, occupied);
        waiting.put(connection.clientId(), now);
        if (before != null) {
            before.connection.overtaken();
        }
        kick(now);
        resending.schedule();
    }

    private void kick(PendingTakeover asks) {
        asks.attempts++;
        Result.ConnectedElsewhere occupied = asks.occupied;
        String clientId = asks.connection.clientId();
        if (Takeovers.isGone(state, occupied.shard().node(), asks.attempts)) {
            vacated(clientId, occupied.epoch());
        } else {
            ShardMessage.TakeoverRequest kick = new ShardMessage.TakeoverRequest(self, clientId, occupied.epoch());
            link.send(occupied.shard(), kick);
        }
    }

    /** Retries opening the session, because the other connection has closed. */
    void vacated(String clientId, long epoch) {
        PendingTakeover asks = waiting.get(clientId);
        if (asks != null && asks.occupied.epoch() == epoch) {
            waiting.remove(clientId);
            asks.connection.askInTurn(asks.occupied.ticket());
        }
    }

    /** Cancels an earlier waiting CONNECT, because a connection on this shard has opened the session. */
    void opened(String clientId, long turn) {
        PendingTakeover asks = waiting.get(clientId);
        if (asks != null && asks.occupied.ticket() < turn) {
            waiting.remove(clientId);
            asks.connection.overtaken();
        }
    }

    /** Cancels a connection's wait. Returns false if it was not waiting. */
    boolean withdraw(Contender connection) {
        PendingTakeover asks = waiting.get(connection.clientId());
        if (asks == null || asks.connection != connection) {
            return false;
        }
        waiting.remove(connection.clientId());
        return true;
    }

    /** Resends the pending requests. A node that has left counts as having responded. */
    void resend() {
        List.copyOf(waiting.values()).forEach(this::kick);
    }
}
