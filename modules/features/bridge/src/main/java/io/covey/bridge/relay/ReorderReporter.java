package io.covey.bridge.relay;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeLog;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Logs and counts the messages that overtake an earlier one of their topic. That happens when a broker rejects a
 * message temporarily and accepts a later one that is already in flight. Without the responses to both, the bridge
 * reports the reordering as possible. Owned by the event loop.
 */
final class ReorderReporter {
    private final BridgeContext context;

    /** The topics of the resent messages, until a connection has closed here. Bounded by the Receive Maximum. */
    private final Set<String> resentTopics = new HashSet<>();

    /** Whether the previous connection ran on this node, so that its messages in flight have been reported. */
    private boolean knowsPreviousConnection;

    ReorderReporter(BridgeContext context) {
        this.context = context;
    }

    /** Reports an outgoing message that the remote broker accepted after it had rejected an earlier one. */
    void overtook(String topic) {
        context.events.reordered(true, true);
        context.log.warn(
                "bridge message overtook one that the remote broker had rejected",
                1,
                () -> "topic=" + BridgeLog.printable(topic) + "; set " + context.key("message-rate")
                        + " below the remote broker's limit to keep the order");
    }

    /** Reports a message that may have changed places with another one of its topic. */
    void possible(boolean out, String topic) {
        context.events.reordered(out, false);
        context.log.warn(
                "bridge may have reordered " + (out ? "an outgoing" : "an incoming") + " message",
                1,
                () -> "topic=" + BridgeLog.printable(topic) + "; several messages were in flight, and an earlier one"
                        + " may have been rejected; with MQTT 5, " + context.key("receive-maximum")
                        + "=1 keeps the order");
    }

    /** Reports each message that follows another of its topic, among those whose responses the bridge will not get. */
    void responsesMissing(boolean out, List<String> topics) {
        Set<String> seen = new HashSet<>();
        for (String topic : topics) {
            if (!seen.add(topic)) {
                possible(out, topic);
            }
        }
    }

    /** Handles an outgoing message that another node, or this one before its restart, may have had in flight. */
    void resending(String topic) {
        if (!knowsPreviousConnection && !resentTopics.add(topic)) {
            possible(true, topic);
        }
    }

    /** Notes that a connection has closed, and has reported its own messages in flight. */
    void connectionEnded() {
        knowsPreviousConnection = true;
        resentTopics.clear();
    }
}
