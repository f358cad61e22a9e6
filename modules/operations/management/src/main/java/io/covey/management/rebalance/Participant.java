package io.covey.management.rebalance;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** The local node as a {@link Rebalancer} uses it. Calls and callbacks run on the management event loop. */
interface Participant {
    String name();

    /** Returns the incarnations of the members, oldest first; none while this node is not serving. */
    List<Long> members();

    boolean isOldest();

    /** Returns the number of nodes that count toward the cluster size but are not members. */
    int nodesDown();

    boolean isReady();

    int connections();

    long clusterMillis();

    /** Closes up to {@code count} connections, and reports their number. */
    void shed(int count, long startedAtMillis, IntConsumer done);

    /** Sends a request to {@link Rebalancer#handle} on every member. */
    void broadcast(Rebalancer.Request request, Consumer<ClusterReport> done);
}
