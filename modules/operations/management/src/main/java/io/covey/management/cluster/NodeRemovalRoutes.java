package io.covey.management.cluster;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.NodeRemoved;
import io.covey.api.ClusterApi.RemoveNodeRequest;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.RunningBroker;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.function.ToIntFunction;

/** The route that removes a dead node from the cluster size. */
public final class NodeRemovalRoutes implements Routes {
    private static final int CONFLICT = 409;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ToIntFunction<String> removal;

    /** @param removal removes a node and returns the cluster size, or throws a {@link #rejection}; may block */
    public NodeRemovalRoutes(Vertx vertx, RunningBroker broker, ToIntFunction<String> removal) {
        this.vertx = vertx;
        this.broker = broker;
        this.removal = removal;
    }

    /** Returns the exception for a removal that is not safe. */
    public static ApiException rejection(String node, String reason) {
        return new ApiException(CONFLICT, "cannot remove node " + node + ": " + reason);
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ClusterApi.REMOVE_NODE, this::remove);
    }

    private void remove(RemoveNodeRequest request, Reply<NodeRemoved> reply) {
        if (!request.confirmDead()) {
            throw new ApiException("confirmDead: must be true, to confirm that the node has stopped and will never"
                    + " start with its old data directory");
        }
        // The lease suffices. A node cannot load its routes while partitions wait for the node that is being removed.
        if (!broker.requireServing().state().holdsLease(System.nanoTime() / 1_000_000)) {
            throw rejection(request.name(), "this node holds no lease; retry when it has a quorum");
        }
        vertx.executeBlocking(() -> new NodeRemoved(removal.applyAsInt(request.name())))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }
}
