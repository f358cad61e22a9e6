package io.covey.control;

/** Receives notifications from the control when the node may start serving and when its incarnation ends. */
public interface NodeLifecycle {
    /**
     * Reports the cluster time of the nodes that already serve, just before {@link #serving}. This node's clock must
     * not start behind it, or its messages would expire early on those nodes. Not called if no such node granted the
     * lease.
     */
    default void peerTime(long clusterMillis) {}

    /** Reports that the node may serve clients, so its listeners can open. */
    void serving();

    /**
     * Reports that this incarnation has ended. The process closes all connections and rejoins the cluster as a new
     * incarnation.
     */
    void restart(String reason);
}
