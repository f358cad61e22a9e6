package io.covey.control;

/** Hears from the control when the node may begin to serve, and when this incarnation ends. */
public interface NodeLifecycle {
    /**
     * Reports the cluster time of the nodes that already serve, just before {@link #serving}. This node's clock must not
     * start behind it, or its messages would expire early on those nodes. Not called if no such node granted the lease.
     */
    default void peerTime(long clusterMillis) {}

    /** The node may serve clients now: listeners may open. */
    void serving();

    /** This incarnation is over. The process drops all connections, and joins again as a new incarnation. */
    void restart(String reason);
}
