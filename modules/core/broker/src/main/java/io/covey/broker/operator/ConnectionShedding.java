package io.covey.broker.operator;

import io.covey.broker.link.LiveConnection;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Closes a number of a node's connections for a rebalance, spread over its shards. Persistent sessions come first,
 * because they lose no QoS 1 or 2 message. Connections that were opened during the rebalance come last, so that the
 * same clients are not disconnected repeatedly. Runs on one shard's event loop at a time.
 */
public final class ConnectionShedding {
    private final List<LocalClients> shards;
    private final int count;
    private final long startedAtMillis;
    private final IntConsumer done;
    private int closed;

    /**
     * @param startedAtMillis the cluster time at which the rebalance started
     * @param done receives the number of closed connections, on one of the node's event loops
     */
    public ConnectionShedding(List<LocalClients> shards, int count, long startedAtMillis, IntConsumer done) {
        this.shards = shards;
        this.count = count;
        this.startedAtMillis = startedAtMillis;
        this.done = done;
    }

    /** Starts closing connections. Call once, from any thread. */
    public void start() {
        visit(true, 0, 0);
    }

    /** Visits the shards in passes, until a pass has closed nothing. */
    private void visit(boolean preferredOnly, int shard, int closedBeforePass) {
        if (closed >= count) {
            done.accept(closed);
        } else if (shard < shards.size()) {
            int share = Math.max(1, (count - closed) / (shards.size() - shard));
            shards.get(shard).shed(all -> (preferredOnly ? preferred(all) : all).limit(share), more -> {
                closed += more;
                visit(preferredOnly, shard + 1, closedBeforePass);
            });
        } else if (closed > closedBeforePass) {
            visit(preferredOnly, 0, closed);
        } else if (preferredOnly) {
            visit(false, 0, closed);
        } else {
            done.accept(closed);
        }
    }

    private Stream<? extends ManagedClient.Session> preferred(Stream<? extends ManagedClient.Session> oldestFirst) {
        return oldestFirst.filter(ManagedClient.Session::persistent).takeWhile(this::predatesRebalance);
    }

    private boolean predatesRebalance(ManagedClient.Session connection) {
        LiveConnection live = connection.managed().live();
        return live != null && live.view().connectedAtMillis() < startedAtMillis;
    }
}
