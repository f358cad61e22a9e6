package io.covey.bucket.model;

import io.covey.protocol.topic.Namespace;

/**
 * What a session is for. Stored data and messages between nodes carry the kind in the client id, which only
 * this type interprets.
 */
public enum SessionKind {
    /** An MQTT client. */
    CLIENT("", ""),
    /** The local side of a bridge. */
    BRIDGE("$bridge/", ""),
    /** The dead letters of a bridge. Clients cannot connect with such an id. */
    BRIDGE_DEAD_LETTERS("$bridge/", "/dead-letters"),
    /** The rows or the dead letters of a sink. Clients cannot connect with such an id. */
    SINK_QUEUE("$sink/", ""),
    /** The messages that are withheld from a client. In a tenant, the prefix precedes the local client id. */
    WITHHELD("$withheld/", ""),
    /** A connection of a node to itself. No client may send U+0000 [MQTT-1.5.4-2]. */
    LOOPBACK("\0", "");

    private final String prefix;
    private final String suffix;

    SessionKind(String prefix, String suffix) {
        this.prefix = prefix;
        this.suffix = suffix;
    }

    /** Returns the kind of the session with this client id. */
    public static SessionKind of(String clientId) {
        if (clientId.isEmpty() || clientId.charAt(0) > '$') { // all prefixes sort before digits and letters
            return CLIENT;
        } else if (clientId.startsWith(SINK_QUEUE.prefix)) {
            return SINK_QUEUE;
        } else if (clientId.startsWith(BRIDGE.prefix)) {
            return BRIDGE.nameOf(clientId).endsWith(BRIDGE_DEAD_LETTERS.suffix) ? BRIDGE_DEAD_LETTERS : BRIDGE;
        } else if (clientId.startsWith(WITHHELD.prefix, localStart(clientId))) {
            return WITHHELD;
        }
        return clientId.startsWith(LOOPBACK.prefix) ? LOOPBACK : CLIENT;
    }

    /** Returns whether a session stores the withheld messages of a client. */
    public static boolean isWithheld(String sessionId) {
        return sessionId.startsWith("$") && of(sessionId) == WITHHELD;
    }

    private static int localStart(String clientId) {
        return Namespace.isScoped(clientId) ? clientId.indexOf('/', clientId.indexOf('/') + 1) + 1 : 0;
    }

    /** Returns the id of the session that stores a client's withheld messages. It belongs to the client's tenant. */
    public static String withheldFrom(String clientId) {
        int local = localStart(clientId);
        return clientId.substring(0, local) + WITHHELD.prefix + clientId.substring(local);
    }

    /** Returns the client that a session's messages are for. Only {@link #WITHHELD} stores them for another id. */
    public static String receiverOf(String sessionId) {
        if (!isWithheld(sessionId)) {
            return sessionId;
        }
        int local = localStart(sessionId);
        return sessionId.substring(0, local) + sessionId.substring(local + WITHHELD.prefix.length());
    }

    /** Returns the client id of the session of this kind with the given name. */
    public String clientId(String name) {
        return prefix + name + suffix;
    }

    /** Returns the name in a client id of this kind. */
    public String nameOf(String clientId) {
        return clientId.substring(prefix.length(), clientId.length() - suffix.length());
    }

    /** Returns whether sessions of this kind cause client events. */
    public boolean raisesEvents() {
        return this == CLIENT || belongsToBridge();
    }

    /** Returns whether this is either session of a bridge. */
    public boolean belongsToBridge() {
        return this == BRIDGE || this == BRIDGE_DEAD_LETTERS;
    }

    /** Returns whether messages of such a session may be dropped to free space. */
    public boolean isEvictable() {
        return this != SINK_QUEUE && this != BRIDGE_DEAD_LETTERS;
    }
}
