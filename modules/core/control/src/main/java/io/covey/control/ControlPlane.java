package io.covey.control;

import java.util.List;
import java.util.function.LongSupplier;

/**
 * The control plane of a node. It decides whether the node may serve clients, maintains the route table for its shards,
 * and ticks the buckets that it owns. Called on the event loop of shard 0, except for the {@link RouteAnnouncer}
 * methods, which each shard calls on its own loop.
 */
public interface ControlPlane extends RouteAnnouncer {
    /** The reason for {@link #endIncarnation} when the lease has expired. The control adds whether this node stalled. */
    String LEASE_EXPIRED = "lost quorum: the lease expired";

    /**
     * The settings and dependencies of a control.
     *
     * @param tickMillis the interval between Tick commands for a busy bucket
     * @param sessionExpirySecondsMax returns the maximum Session Expiry Interval
     * @param state the state that the control publishes to the shards
     * @param loops the shards' event loops; the control runs on the first
     * @param link sends messages to the control of any node, including this one
     * @param buckets the lanes of shard 0
     * @param abandon closes all shards without acknowledging anything; may be called from any thread
     */
    record Dependencies(
            MembershipSettings membership,
            int tickMillis,
            LongSupplier sessionExpirySecondsMax,
            NodeState state,
            List<EventLoop> loops,
            NodeLink link,
            BucketCommands buckets,
            Runnable abandon,
            ControlEvents events,
            NodeLifecycle lifecycle) {}

    /** Starts acquiring the lease and loading the routes. Calls {@link NodeLifecycle#serving} once both are done. */
    void start(MembershipView view);

    /** Handles a membership change. */
    void members(MembershipView view);

    /** Sets the cluster size that the members have agreed on. */
    void agreedSize(int nodes);

    /** Reports that another node's process has exited, so it serves no clients even if its lease has not expired. */
    void processExited(long node);

    /** Replaces the set of partitions that this node owns. */
    void ownedPartitions(int[] partitions);

    /** Handles a message from another node's control. */
    void message(ControlMessage message);

    /**
     * Ends this incarnation because the lease has expired or a bucket has declared the node departed. Closes the shards
     * and calls {@link NodeLifecycle#restart}. Idempotent.
     */
    void endIncarnation(String reason);

    /**
     * Starts a graceful shutdown. The control stops ticking buckets, because the shards wait until all their batches
     * are confirmed.
     */
    void stopping();

    /** Completes a graceful shutdown and releases the lease. */
    void stop();
}
