package io.covey.control;

import io.covey.routing.RouteTableWriter;

/** Receives notifications from the control when the node may start serving and when its incarnation ends. */
public interface NodeLifecycle {
    /**
     * Reports the cluster time of the nodes that already serve, just before {@link #serving}. This node's clock must
     * not start behind it, or its messages would expire early on those nodes. Not called if no such node granted the
     * lease.
     */
    default void peerTime(long clusterMillis) {}

    /** Hands over the routes of an incarnation that has ended, so that the next one loads only their changes. */
    default void keepRoutes(RouteTableWriter routes) {}

    /** Offers the complete routes in each tick, so that the process can save them. The writer is only lent to this call. */
    default void offerRoutes(RouteTableWriter routes) {}

    /** Returns the argument of the previous incarnation's {@link #keepRoutes} once, or an empty table. */
    default RouteTableWriter takeRoutes() {
        return new RouteTableWriter();
    }

    /** Reports that the node may serve clients, so its listeners can open. */
    void serving();

    /**
     * Reports that this incarnation has ended. The process closes all connections and rejoins the cluster as a new
     * incarnation.
     */
    void restart(String reason);
}
