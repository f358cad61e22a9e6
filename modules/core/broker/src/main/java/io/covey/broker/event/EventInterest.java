package io.covey.broker.event;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.control.NodeState;
import io.covey.protocol.topic.EventKind;
import org.jspecify.annotations.Nullable;

/**
 * Which client events the cluster's subscriptions and this node's sinks select, as an {@linkplain
 * io.covey.protocol.topic.EventTopics#interestOf interest}. Nothing is recorded, stored or sent for the others. Thread-safe.
 */
public final class EventInterest {
    private final NodeState state;
    private volatile int ofSinks;
    private volatile String nodeName;

    public EventInterest(NodeState state) {
        this.state = state;
        this.nodeName = Long.toHexString(state.node());
    }

    void selectForSinks(int interest) {
        ofSinks = interest;
    }

    public void setNodeName(String name) {
        nodeName = name;
    }

    String nodeName() {
        return nodeName;
    }

    /** Returns the events that have a receiver. */
    int selected() {
        return state.routes().eventInterest() | ofSinks;
    }

    boolean includes(EventKind kind) {
        return kind.isIn(selected());
    }

    /** Returns the command that must lead the next batch, or null if no events are recorded. */
    public @Nullable Command command() {
        int interest = selected();
        return interest == 0 ? null : new EventCommand.RecordEvents(interest, nodeName);
    }
}
