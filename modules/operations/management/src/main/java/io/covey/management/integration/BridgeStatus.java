package io.covey.management.integration;

/**
 * The status of a bridge on this node.
 *
 * @param remote the address of the remote broker
 * @param runs whether this node runs the bridge; each bridge runs on one node of the cluster
 * @param state a human-readable state; empty if another node runs the bridge
 * @param problem why a connected bridge is degraded, or the empty string
 * @param queued the number of messages queued for the remote broker
 * @param queueDropped the number of messages dropped from the bridge's queue
 * @param deadLetters the number of messages in the dead-letter queue
 * @param droppedRecently whether a message was dropped or dead-lettered in the last 15 minutes
 */
public record BridgeStatus(
        String name,
        String remote,
        boolean runs,
        String state,
        String problem,
        int queued,
        long queueDropped,
        int deadLetters,
        boolean droppedRecently) {}
