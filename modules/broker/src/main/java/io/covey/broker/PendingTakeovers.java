package io.covey.broker;

import io.covey.bucket.Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * CONNECTs that wait for an earlier connection of their client id at another shard. That shard is asked to close the connection. The session is
 * opened here once the bucket knows of the connection's end, so everything that the earlier connection still had to report counts: acknowledgements,
 * and what its DISCONNECT said of the will and of the session. At most one CONNECT waits per client id, the newest. Owned by the shard's loop.
 *
 * <p>A CONNECT waits once only. After that it takes the session over by force, unless the other connection came later. So two CONNECTs never wait for
 * each other.
 */
final class PendingTakeovers {
    private final Shard shard;
    private final Map<String, Waiting> waiting = new LinkedHashMap<>();
    private final RepeatingTimer resending;

    /** One connection that waits. */
    private static final class Waiting {
        private final ShardConnection connection;
        private final Result.Occupied occupied;
        private int attempts;

        private Waiting(ShardConnection connection, Result.Occupied occupied) {
            this.connection = connection;
            this.occupied = occupied;
        }
    }

    PendingTakeovers(Shard shard) {
        this.shard = shard;
        this.resending = new RepeatingTimer(shard, () -> !waiting.isEmpty(), this::resend);
    }

    /** Asks the other shard to close its connection, and lets this one wait for that. */
    void await(ShardConnection connection, Result.Occupied occupied) {
        Waiting before = waiting.remove(connection.clientId());
        Waiting now = new Waiting(connection, occupied);
        waiting.put(connection.clientId(), now);
        if (before != null) {
            before.connection.overtaken();
        }
        kick(now);
        resending.schedule();
    }

    private void kick(Waiting asks) {
        asks.attempts++;
        Result.Occupied occupied = asks.occupied;
        String clientId = asks.connection.clientId();
        if (Takeovers.isGone(shard, occupied.shard().node(), asks.attempts)) {
            vacated(clientId, occupied.epoch());
        } else {
            ShardMessage.Kick kick = new ShardMessage.Kick(shard.lanes.self, clientId, occupied.epoch());
            shard.link.send(occupied.shard(), kick);
        }
    }

    /** The other connection is gone: the one that waits asks for the session again. */
    void vacated(String clientId, long epoch) {
        Waiting asks = waiting.get(clientId);
        if (asks != null && asks.occupied.epoch() == epoch) {
            waiting.remove(clientId);
            asks.connection.opening().askInTurn(asks.occupied.ticket());
        }
    }

    /** A connection of this shard has got the session: a CONNECT that came earlier stops waiting. */
    void opened(String clientId, long turn) {
        Waiting asks = waiting.get(clientId);
        if (asks != null && asks.occupied.ticket() < turn) {
            waiting.remove(clientId);
            asks.connection.overtaken();
        }
    }

    /** Lets a connection stop waiting; false when it did not wait. */
    boolean withdraw(ShardConnection connection) {
        Waiting asks = waiting.get(connection.clientId());
        if (asks == null || asks.connection != connection) {
            return false;
        }
        waiting.remove(connection.clientId());
        return true;
    }

    /** Asks the other shards again; those whose node has left need not answer. */
    void resend() {
        List.copyOf(waiting.values()).forEach(this::kick);
    }
}
