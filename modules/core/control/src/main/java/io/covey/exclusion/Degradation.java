package io.covey.exclusion;

import java.util.Locale;

/**
 * The way in which a node fails to complete its work. An earlier constant explains the later ones. The ordinal is the
 * wire value, so a new cause goes directly before {@link #UNKNOWN}.
 */
public enum Degradation {
    DISK_STALLED("its disk operations are very slow or hang", "Check or replace its volume"),
    DISK_FULL("its volume is full or not writable", "Free space on its volume, or enlarge it"),
    THREAD_BLOCKED("a thread that serves clients or partitions is blocked", "Take a thread dump, and restart it"),
    CPU_STARVED(
            "its process gets too little CPU time",
            "Check its CPU limit, its garbage collection and other workloads on its host"),
    UNREACHABLE(
            "it does not respond on cluster.port",
            "Check that its process runs, and the network and firewall between these nodes"),
    EVENT_BUS_BLOCKED(
            "its event bus connections fail", "Allow cluster.event-bus-port between these nodes in both directions"),
    SLOW_RESPONSES("its responses are delayed", "Check its network for packet loss, and its host for pauses"),
    NO_LEASE("it owns partitions but has no lease", "Check its log, and restart it"),
    /** A cause that only a newer release knows. It is treated like overload, for which exclusion is the most cautious. */
    UNKNOWN("a newer release reports a fault that this one does not know", "Run covey status on an upgraded node");

    private final String description;
    private final String remedy;

    Degradation(String description, String remedy) {
        this.description = description;
        this.remedy = remedy;
    }

    /** Returns whether overload alone can cause this, so that an exclusion might only move the problem. */
    public boolean mayBeOverload() {
        return this == CPU_STARVED || this == SLOW_RESPONSES || this == UNKNOWN;
    }

    /** Returns whether this keeps other nodes from joining: they need the node's partition threads, and its routes. */
    boolean blocksJoins() {
        return isOwnStall() || this == EVENT_BUS_BLOCKED;
    }

    /** Returns whether this is a stall that the node itself measures and reports. */
    boolean isOwnStall() {
        return this == DISK_STALLED || this == THREAD_BLOCKED;
    }

    /** Returns the value for metric labels and the REST API. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String description() {
        return description;
    }

    public String remedy() {
        return remedy;
    }
}
