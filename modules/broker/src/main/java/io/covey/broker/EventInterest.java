package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.EventCommand;
import io.covey.control.FeatureLevel;
import io.covey.control.NodeState;
import io.covey.protocol.EventKind;
import org.jspecify.annotations.Nullable;

/**
 * Which client events the cluster's subscriptions and this node's sinks select, as an {@linkplain
 * io.covey.protocol.EventTopics#interestOf interest}. Nothing is recorded, stored or sent for the others. Thread-safe.
 */
final class EventInterest {
    private final NodeState state;
    private volatile int ofSinks;
    private volatile String nodeName;

    EventInterest(NodeState state) {
        this.state = state;
        this.nodeName = Long.toHexString(state.node());
    }

    void selectForSinks(int interest) {
        ofSinks = interest;
    }

    void setNodeName(String name) {
        nodeName = name;
    }

    String nodeName() {
        return nodeName;
    }

    /** Returns the events that have a receiver. */
    int selected() {
        return state.routes().eventInterest() | ofSinks;
    }

    /** Returns the events to record, which is none while a member runs a release that cannot decode them. */
    int current() {
        int selected = selected();
        return selected == 0 || state.members().featureLevel() < FeatureLevel.EVENTS ? 0 : selected;
    }

    boolean includes(EventKind kind) {
        return kind.isIn(current());
    }

    /** Returns the command that must lead the next batch, or null if no events are recorded. */
    @Nullable
    Command command() {
        int interest = current();
        return interest == 0 ? null : new EventCommand.RecordEvents(interest, nodeName);
    }
}
