package io.covey.broker.rpc;

import io.covey.broker.link.ShardMessage;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Sends this node's statistics to the other nodes and keeps the latest of each, for the cluster totals. A lost message
 * does not matter, since the next round replaces it. Confined to the event loop of the node's first shard.
 */
public final class StatisticsExchange {
    /** The shard that runs this class on every node. */
    public static final int SHARD = 0;

    private final NodeLink link;
    private final NodeState state;
    private final Map<Long, long[]> received = new HashMap<>();

    public StatisticsExchange(NodeLink link, NodeState state) {
        this.link = link;
        this.state = state;
    }

    /** Stores the statistics that another node has sent. */
    public void received(ShardMessage.NodeStatistics statistics) {
        received.put(statistics.from(), statistics.values());
    }

    /**
     * Sends this node's statistics to the other members, and passes the latest of all members to {@code all}, this
     * node's first.
     */
    public void report(long[] own, Consumer<List<long[]>> all) {
        List<Long> members = state.members().nodes();
        received.keySet().retainAll(members);
        List<long[]> values = new ArrayList<>();
        values.add(own);
        for (long node : members) {
            if (node != state.node()) {
                link.send(new ShardAddress(node, SHARD), new ShardMessage.NodeStatistics(state.node(), own));
                long[] others = received.get(node);
                if (others != null) {
                    values.add(others);
                }
            }
        }
        all.accept(values);
    }
}
