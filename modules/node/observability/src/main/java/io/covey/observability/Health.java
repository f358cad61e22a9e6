package io.covey.observability;

import io.covey.control.EventLoop;
import io.covey.control.ZoneStatus;
import java.util.List;

/** Supplies the node's state to the health endpoints. Called on the management event loop; must not block. */
public interface Health {
    /**
     * A condition that must be met before the node serves clients.
     *
     * @param name a short, stable name that scripts depend on
     * @param detail a human-readable description of the current state
     */
    record Condition(String name, boolean met, String detail) {}

    /** Returns all readiness conditions, whether they are met or not. */
    List<Condition> conditions();

    /** Returns the cluster's zones and what the loss of each would cost. */
    default ZoneStatus zones() {
        return ZoneStatus.NONE;
    }

    /** Returns why stopping a node could make queues unavailable, or the empty string. */
    default String stopBlocker() {
        return "";
    }

    /** Returns whether the node has been ready at least once since the process started. */
    boolean hasStarted();

    /** Returns the event loops that serve clients, or an empty list before they start. */
    List<EventLoop> loops();
}
