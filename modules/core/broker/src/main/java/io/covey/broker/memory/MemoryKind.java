package io.covey.broker.memory;

import java.util.List;
import java.util.Locale;

/** What a node's memory is used for. The lower-case names are metric labels and appear in the REST API. */
public enum MemoryKind {
    SESSIONS("Delete abandoned sessions with `covey sessions`, or lower mqtt.session.expiry.max."
            + " Stored users also count as sessions: see `covey users list`"),
    SUBSCRIPTIONS(
            "Delete abandoned sessions with `covey sessions`, use wildcards, or set mqtt.subscriptions-per-client"),
    RETAINED("Delete stale retained messages, or set mqtt.retained.bytes"),
    DELAYED("Cancel delayed messages with `covey delayed`"),
    CONNECTIONS("Add a node, or set mqtt.connections"),
    /** The messages of persistent sessions, groups, sinks and bridges that are not on disk. */
    QUEUES("Let the consumers catch up, and keep storage.spill on"),
    /** What connections hold outside the buckets, mostly messages that wait for their clients. */
    BUFFERS("Check the slow consumers with `covey explain`"),
    /** Publishes and records of sources that are not stored yet. */
    INCOMING("Check for overloaded nodes and blocked sources");

    /** The long-lived kinds, which can neither spill nor be dropped. */
    public static final List<MemoryKind> STATE = List.of(SESSIONS, SUBSCRIPTIONS, RETAINED, DELAYED, CONNECTIONS);

    private final String remedy;

    MemoryKind(String remedy) {
        this.remedy = remedy;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns how an operator can reduce this kind. */
    public String remedy() {
        return remedy;
    }
}
