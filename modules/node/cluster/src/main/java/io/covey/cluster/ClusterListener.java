package io.covey.cluster;

import io.covey.control.MembershipView;
import io.covey.control.NodeMessage;
import io.covey.routing.ShardAddress;

/**
 * Receives cluster events from a {@code ClusterNode}. Methods run on the cluster thread unless noted otherwise, and
 * must not block.
 */
public interface ClusterListener {
    /** The buckets exist, so the node may send batches. Called once, after the first {@link #members}. */
    void formed();

    /** The membership changed. Views arrive in ascending order of their numbers. */
    void members(MembershipView view);

    /** Reports the partitions that this node now owns. */
    void ownedPartitions(int[] partitions);

    /** The agreed cluster size changed. Called after the first {@link #members}. */
    default void agreedSize(int nodes) {}

    /**
     * The process of a departed member has exited, so that incarnation serves no clients. Called after the
     * {@link #members} view that lacks it.
     */
    default void processEnded(long incarnation) {}

    /** Reports whether any member's disk is full. Called on each change. */
    default void storageFull(boolean any) {}

    /**
     * A message arrived for this incarnation. Called on the link's event loop, or on the sender's thread for a local
     * message.
     */
    void message(ShardAddress target, NodeMessage message);

    /**
     * The incarnation is over, because the node rejoined after a split brain and buckets may have changed.
     * {@code ClusterNode.begin} starts the next one.
     */
    void restart(String reason);

    /** The Hazelcast member shut down unexpectedly, so the process must exit. Called on any thread. */
    void ended(String reason);
}
