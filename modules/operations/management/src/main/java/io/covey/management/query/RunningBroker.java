package io.covey.management.query;

import io.covey.broker.Node;
import io.covey.control.EventLoop;
import io.covey.management.http.ApiException;
import org.jspecify.annotations.Nullable;

/** Gives the REST API access to the broker while the node is serving clients. Thread-safe. */
public interface RunningBroker {
    /** The HTTP status for a node that is not serving. */
    int UNAVAILABLE = 503;

    /** Returns the current incarnation of this node, or null while the node is not serving. */
    @Nullable
    Node serving();

    /**
     * Returns the current incarnation of this node. Fails the request with status 503 while the node is not serving.
     */
    default Node requireServing() {
        Node node = serving();
        if (node == null) {
            throw new ApiException(UNAVAILABLE, "this node is not ready; use another node");
        }
        return node;
    }

    /** Returns the event loop of {@link Node#operatorShard}. Valid only while the node is serving. */
    EventLoop operatorLoop();

    /** Returns the cluster time. Fails the request with status 503 while the node is not serving. */
    default long clusterMillis() {
        return requireServing().operatorLoop().clusterMillis();
    }

    /** Returns the number of event loops that serve clients. */
    int shards();
}
