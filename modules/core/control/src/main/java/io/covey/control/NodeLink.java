package io.covey.control;

import io.covey.routing.ShardAddress;

/**
 * Best-effort transport to the shards and controls of any node. Messages may be lost, duplicated or, rarely, reordered.
 */
public interface NodeLink {
    /** The pseudo shard index that addresses a node's control. */
    int CONTROL = -1;

    /**
     * Sends a message, or drops it silently if the target node has left or a buffer is full. May be called from any
     * event loop of this node.
     */
    void send(ShardAddress target, NodeMessage message);
}
