package io.covey.management;

/**
 * A bridge as this node sees it.
 *
 * @param remote the address of the remote broker
 * @param runs whether this node runs the bridge; each bridge runs on one node of the cluster
 * @param state the state in words; the empty string where another node runs the bridge
 * @param problem why a connected bridge copies less than it should, or the empty string
 * @param queued messages that wait for the remote broker
 * @param queueDropped messages that the bridge's queue has dropped
 * @param deadLetters messages in the dead-letter queue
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
