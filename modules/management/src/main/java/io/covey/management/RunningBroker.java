package io.covey.management;

import io.covey.broker.Node;
import io.covey.control.EventLoop;
import org.jspecify.annotations.Nullable;

/** Gives the management interface the broker, while it serves. Any thread may ask. */
public interface RunningBroker {
    /** The status code of HTTP for a node that cannot answer now. */
    int UNAVAILABLE = 503;

    /** The present incarnation of this node, or null while it does not serve. */
    @Nullable
    Node serving();

    /** The present incarnation of this node. Refuses the request while the node does not serve. */
    default Node demanded() {
        Node node = serving();
        if (node == null) {
            throw new ApiException(UNAVAILABLE, "this node does not serve at the moment; ask another one");
        }
        return node;
    }

    /** The event loop of the node's first shard. Only while the node serves. */
    EventLoop firstLoop();

    /** How many event loops serve clients. */
    int shards();
}
