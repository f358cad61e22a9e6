package io.covey.bridge;

/**
 * A snapshot of a bridge that runs on this node, for the operator.
 *
 * @param connection whether the bridge is connected, or why not
 * @param problem why a connected bridge is not forwarding all messages; empty if there is no problem
 * @param queued messages queued for the remote broker
 * @param queueDropped messages that the bridge's queue has dropped since its session was created
 * @param deadLetters messages in the dead-letter queue
 * @param droppedRecently whether the bridge or its queue has lost a message in the last 15 minutes
 */
public record BridgeState(
        String connection, String problem, int queued, long queueDropped, int deadLetters, boolean droppedRecently) {
    static final BridgeState STARTING = new BridgeState("connecting", "", 0, 0, 0, false);

    /** Returns the connection state and the problem in one line. */
    public String summary() {
        return problem.isEmpty() ? connection : connection + ", but " + problem;
    }
}
