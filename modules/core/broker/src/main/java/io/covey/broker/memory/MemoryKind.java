package io.covey.broker.memory;

import java.util.List;
import java.util.Locale;

/** What a node's memory is used for. The lower-case names are metric labels and appear in the REST API. */
public enum MemoryKind {
    SESSIONS,
    SUBSCRIPTIONS,
    RETAINED,
    DELAYED,
    CONNECTIONS,
    /** The messages of persistent sessions, groups, sinks and bridges that are not on disk. */
    QUEUES,
    /** What connections hold outside the buckets, mostly messages that wait for their clients, and cached births. */
    BUFFERS,
    /** Publishes and records of sources that are not stored yet, and large requests in flight. */
    INCOMING;

    /** The long-lived kinds, which can neither spill nor be dropped. */
    public static final List<MemoryKind> STATE = List.of(SESSIONS, SUBSCRIPTIONS, RETAINED, DELAYED, CONNECTIONS);

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
